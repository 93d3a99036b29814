"""python3 producer.py QUEUE COUNT adds jobs. Their ids make a repeated request harmless."""

import sys
import uuid

from felix_http import post

queue, count = sys.argv[1], int(sys.argv[2])
for number in range(count):
    job = post(f"queues/{queue}/jobs", {"id": str(uuid.uuid4()), "data": {"number": number}})
    print(job["id"], flush=True)
