// Calls every operation through the generated client, and prints the requests that succeed.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"strings"
	"time"
)

const monthMs int64 = 30 * 86_400_000

type authorized string

func (authorization authorized) Do(request *http.Request) (*http.Response, error) {
	request.Header.Set("Authorization", string(authorization))
	response, err := http.DefaultClient.Do(request)
	if err == nil && response.StatusCode < 300 {
		fmt.Println(request.Method, request.URL.EscapedPath())
	}
	return response, err
}

func connect(authorization string) *ClientWithResponses {
	return must(NewClientWithResponses(os.Getenv("API_URL"), WithHTTPClient(authorized(authorization))))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func ok[T interface{ StatusCode() int }](response T, err error) T {
	if must(response, err).StatusCode() >= 300 {
		panic(string(reflect.ValueOf(response).Elem().FieldByName("Body").Bytes()))
	}
	return response
}

func same[T comparable](actual, expected T) {
	if actual != expected {
		panic(fmt.Sprint(actual, " is not ", expected))
	}
}

func to[T any](value T) *T { return &value }

func main() {
	c, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	app := connect("Basic " + os.Getenv("API_BASIC"))

	ok(app.PutQueueWithResponse(c, "mail", nil, QueueChange{RetentionMs: to(monthMs)}))
	change := QueueChange{Rate: &Rate{Max: 100, PerMs: 1000}}
	same(*ok(app.PutQueueWithResponse(c, "mail", nil, change)).JSON200.RetentionMs, monthMs)
	ok(app.PauseQueueWithResponse(c, "mail", nil))
	same(ok(app.GetQueueSettingsWithResponse(c, "mail", nil)).JSON200.Paused, true)
	ok(app.ResumeQueueWithResponse(c, "mail", nil))

	tomorrow := time.Now().Add(24 * time.Hour)
	jobs := []NewJob{{Id: to("a/1"), Data: "now"}, {Id: to("b"), Text: to("later"), At: &tomorrow}}
	same((*ok(app.AddJobsWithResponse(c, "mail", nil, jobs)).JSON201)[1].Id, "b")
	same(ok(app.CountJobsWithResponse(c, "mail", nil)).JSON200.Delayed, 1)
	sent := ok(app.SendValueWithResponse(c, "mail", "a/1", "approval", nil, NewValue{Data: true}))
	same(sent.JSON201.Outcome, Stored)
	ok(app.CancelJobWithResponse(c, "mail", "b", &CancelJobParams{Force: to(true)}))
	job := (*ok(app.ClaimJobsWithResponse(c, "mail", nil, NewClaim{})).JSON200)[0]
	same(job.Data, "now")
	ok(app.FailJobWithResponse(c, "mail", job.Receipt, nil, JobFailure{Error: to("no"), Retry: to(false)}))
	same(*ok(app.ListJobsWithResponse(c, "mail", &ListJobsParams{State: Dead})).JSON200.Jobs[0].Error, "no")
	ok(app.RetryJobWithResponse(c, "mail", "a/1", nil))
	same(ok(app.RetryDeadJobsWithResponse(c, "mail", nil)).JSON200.Count, 0)
	job = (*ok(app.ClaimJobsWithResponse(c, "mail", nil, NewClaim{})).JSON200)[0]
	extension := Extension{VisibilityMs: to[int64](9000)}
	same(ok(app.ExtendClaimWithResponse(c, "mail", job.Receipt, nil, extension)).JSON200.VisibilityMs, 9000)
	report := ProgressReport{Progress: 0.5, Logs: &[]string{"half"}}
	ok(app.ReportProgressWithResponse(c, "mail", job.Receipt, nil, report))
	same((*ok(app.GetJobWithResponse(c, "mail", "a/1", nil)).JSON200.Logs)[0].Text, "half")
	chunks := []NewChunk{{Text: to("first words")}}
	ok(app.WriteOutputWithResponse(c, "mail", job.Receipt, &WriteOutputParams{From: 0}, chunks))
	ok(app.CompleteJobWithResponse(c, "mail", job.Receipt, nil, Completion{Result: "sent"}))
	wait := &GetJobParams{WaitMs: to[int64](9000)}
	same(ok(app.GetJobWithResponse(c, "mail", "a/1", wait)).JSON200.Result, "sent")
	output := ok(app.FollowOutputWithResponse(c, "mail", "a/1", nil)).Body
	same(strings.Contains(string(output), "first words"), true)
	ok(app.AddJobsWithResponse(c, "mail", nil, []NewJob{{Key: to("ada"), Data: 1}}))
	same(ok(app.CancelJobsWithResponse(c, "mail", &CancelJobsParams{Key: "ada"})).JSON200.Cancelled, 1)

	rule := NewSchedule{Cron: to("0 3 * * *"), StartAt: &tomorrow, Overlap: to(Skip), Data: 1}
	ok(app.PutScheduleWithResponse(c, "mail", "nightly", nil, rule))
	same((*ok(app.ListSchedulesWithResponse(c, "mail", nil)).JSON200)[0].NextAt.After(tomorrow), true)
	same(ok(app.RunScheduleWithResponse(c, "mail", "nightly", nil)).JSON201.Duplicate, false)
	ok(app.DeleteScheduleWithResponse(c, "mail", "nightly", nil))

	ok(app.PutQueueWithResponse(c, "room", nil, QueueChange{}))
	same(ok(app.PutStreamWithResponse(c, "wide", nil, NewResource{})).JSON200.Shards, 1)
	same(ok(app.PutCacheWithResponse(c, "wide", nil, NewResource{})).JSON200.Shards, 1)
	records := []NewRecord{{Base64: &[]byte{0xff, 0}, Key: to("k")}}
	same(*(*ok(app.PublishWithResponse(c, "room", nil, records)).JSON201)[0].Offset, 0)
	asked := NewToken{Subject: "ada", Allow: []string{"stream.read:room"}}
	user := connect("Bearer " + ok(app.CreateTokenWithResponse(c, nil, asked)).JSON201.Token)
	same(string(*ok(user.ReadRecordsWithResponse(c, "room", nil)).JSON200.Records[0].Base64), "\xff\x00")
	refusal := must(user.PublishWithResponse(c, "room", nil, records)).ApplicationproblemJSONDefault
	same(refusal.Code, "forbidden")
	live := must(user.FollowRecords(c, "room", &FollowRecordsParams{From: to("earliest")}))
	var record StreamRecord
	for lines := bufio.NewScanner(live.Body); record.Key == nil && lines.Scan(); {
		if data, found := strings.CutPrefix(lines.Text(), "data: "); found {
			same(json.Unmarshal([]byte(data), &record), nil)
		}
	}
	same(*record.Key, "k")

	value, ttl := strings.NewReader("\xff\x00"), &PutEntryParams{TtlMs: to(monthMs)}
	ok(app.PutEntryWithBodyWithResponse(c, "sessions", "a/b", ttl, "application/octet-stream", value))
	entry := ok(app.GetEntryWithResponse(c, "sessions", "a/b", nil))
	same(string(entry.Body), "\xff\x00")
	etag := entry.HTTPResponse.Header.Get("ETag")
	ok(app.DeleteEntryWithResponse(c, "sessions", "a/b", &DeleteEntryParams{IfMatch: &etag}))
	ok(app.PutEntryWithBodyWithResponse(c, "sessions", "a/c", nil, "application/octet-stream", strings.NewReader("x")))
	ok(app.TouchEntryWithResponse(c, "sessions", "a/c", nil, EntryTtl{TtlMs: 60000}))
	same(ok(app.ClearCacheWithResponse(c, "sessions", nil, KeyPrefix{Prefix: "a/"})).JSON200.Count, 1)
	ok(app.AddToCounterWithResponse(c, "sessions", "n", nil, CounterChange{Delta: to[int64](1 << 40)}))
	same(ok(app.GetCounterWithResponse(c, "sessions", "n", nil)).JSON200.Value, 1<<40)
	ok(app.DeleteCounterWithResponse(c, "sessions", "n", nil))
}
