# Calls every operation through the generated package `client`, and prints the requests that succeed.

import datetime, io, json, os, ssl

from client import AuthenticatedClient, models as m
from client.api.caches import clear_cache, touch_entry
from client.api.caches import add_to_counter, delete_counter, delete_entry, get_counter
from client.api.caches import get_entry, put_cache, put_entry
from client.api.queues import add_jobs, cancel_job, claim_jobs, complete_job, count_jobs
from client.api.queues import delete_schedule, extend_claim, fail_job, get_job, get_queue_settings
from client.api.queues import list_jobs, list_schedules, pause_queue, put_queue, put_schedule
from client.api.queues import report_progress, resume_queue, retry_dead_jobs, retry_job, run_schedule
from client.api.queues import cancel_jobs, follow_output, send_value, write_output
from client.api.streams import follow_records, publish, put_stream, read_records
from client.api.tokens import create_token
from client.types import File

MONTH_MS = 30 * 86_400_000


def show(response):
    if response.is_success:
        print(response.request.method, response.request.url.raw_path.decode().split("?")[0])


def connect(prefix, token):
    return AuthenticatedClient(
        os.environ["API_URL"], token=token, prefix=prefix, verify_ssl=ssl.create_default_context(),
        timeout=60, httpx_args={"event_hooks": {"response": [show]}})


app = connect("Basic", os.environ["API_BASIC"])


def call(operation, *path, client=app, **rest):
    response = operation.sync_detailed(*path, client=client, **rest)
    assert response.status_code < 300, response.content
    return response.parsed


change = m.QueueChange(retention_ms=MONTH_MS, rate=m.Rate(max_=100, per_ms=1000))
assert call(put_queue, "mail", body=change).retention_ms == MONTH_MS
assert not call(put_queue, "mail", body=m.QueueChange(reset=[m.QueueLimit.RATE])).rate
call(pause_queue, "mail")
assert call(get_queue_settings, "mail").paused
call(resume_queue, "mail")

tomorrow = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)
jobs = [m.NewJob(id="a/1", data={"n": 2**60}), m.NewJob(id="b", text="later", at=tomorrow)]
assert [job.id for job in call(add_jobs, "mail", body=jobs)] == ["a/1", "b"]
assert call(count_jobs, "mail").delayed == 1
sent = call(send_value, "mail", "a/1", "approval", body=m.NewValue(data={"ok": True}))
assert sent.outcome == m.SendOutcome.STORED
call(cancel_job, "mail", "b", force=True)
[job] = call(claim_jobs, "mail", body=m.NewClaim(max_=5))
assert job.data == {"n": 2**60}
call(fail_job, "mail", job.receipt, body=m.JobFailure(error="no", retry=False))
assert call(list_jobs, "mail", state=m.JobState.DEAD).jobs[0].error == "no"
call(retry_job, "mail", "a/1")
assert call(retry_dead_jobs, "mail").count == 0
[job] = call(claim_jobs, "mail")
extension = m.Extension(visibility_ms=9000)
assert call(extend_claim, "mail", job.receipt, body=extension).visibility_ms == 9000
call(report_progress, "mail", job.receipt, body=m.ProgressReport(progress=0.5, logs=["half"]))
assert call(get_job, "mail", "a/1").logs[0].text == "half"
call(write_output, "mail", job.receipt, from_=0, body=[m.NewChunk(text="first words")])
call(complete_job, "mail", job.receipt, body=m.Completion(result=[1]))
assert call(get_job, "mail", "a/1", wait_ms=9000).result == [1]
assert "first words" in call(follow_output, "mail", "a/1")
call(add_jobs, "mail", body=[m.NewJob(key="ada", data=1)])
assert call(cancel_jobs, "mail", key="ada").cancelled == 1

rule = m.NewSchedule(cron="0 3 * * *", start_at=tomorrow, overlap=m.Overlap.SKIP, data=1)
call(put_schedule, "mail", "nightly", body=rule)
assert call(list_schedules, "mail")[0].next_at >= tomorrow
assert not call(run_schedule, "mail", "nightly").duplicate
call(delete_schedule, "mail", "nightly")

call(put_queue, "room")
assert call(put_stream, "wide", body=m.NewResource(shards=2)).shards == 2
assert call(put_cache, "wide", body=m.NewResource(shards=2)).shards == 2
assert call(publish, "room", body=[m.NewRecord(base64="/wA=", key="k")])[0].offset == 0
token = call(create_token, body=m.NewToken(subject="ada", allow=["stream.read:room"])).token
user = connect("Bearer", token)
assert call(read_records, "room", client=user, from_=0).records[0].base64 == "/wA="
refusal = publish.sync("room", client=user, body=[m.NewRecord(text="no")])
assert (refusal.code, refusal.outcome) == ("forbidden", m.ProblemOutcome.REFUSED)
# The generated function waits for the end of the body, which an event stream does not have.
with user.get_httpx_client().stream(**follow_records._get_kwargs("room", from_="earliest")) as live:
    data = next(line[6:] for line in live.iter_lines() if line.startswith("data: "))
    assert m.StreamRecord.from_dict(json.loads(data)).key == "k"

call(put_entry, "sessions", "a/b", body=File(io.BytesIO(b"\xff\0")), ttl_ms=MONTH_MS)
entry = get_entry.sync_detailed("sessions", "a/b", client=app)
assert entry.parsed.payload.read() == b"\xff\0"
call(delete_entry, "sessions", "a/b", if_match=entry.headers["etag"])
call(put_entry, "sessions", "a/c", body=File(io.BytesIO(b"x")))
call(touch_entry, "sessions", "a/c", body=m.EntryTtl(ttl_ms=MONTH_MS))
assert call(clear_cache, "sessions", body=m.KeyPrefix(prefix="a/")).count == 1
assert call(add_to_counter, "sessions", "n", body=m.CounterChange(delta=2**40)).value == 2**40
assert call(get_counter, "sessions", "n").value == 2**40
call(delete_counter, "sessions", "n")
