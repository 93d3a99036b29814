"""python3 worker.py QUEUE works on jobs, each at least once."""

import sys

from felix_http import Refused, post

claims = f"queues/{sys.argv[1]}/claims"
while True:
    for job in post(claims, {"waitMs": 20_000, "visibilityMs": 10_000}):
        try:
            outcome, body = "complete", {"result": job["data"]["number"] ** 2}
        except Exception as error:
            outcome, body = "fail", {"error": repr(error)}
        try:
            post(f"{claims}/{job['receipt']}/{outcome}", body)
        except Refused as error:
            if error.code != "stale_claim":  # another worker has the job by now
                raise
