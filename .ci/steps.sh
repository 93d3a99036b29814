# The steps of `.ci/run`, one in each row: step NAME RUN TRACK TOOLS COMMAND...
# RUN is `gate`, `full` for what `--full` adds, `nightly` for what the nightly workflow adds, or
# `named` for a step that runs only by its name. The tracks run side by side, except `first` and
# `quiet`, and their steps in this order. TOOLS has the programs of `tools.sh` that the step needs,
# or is `-`. Every test file belongs to a step.
# A step with the tool `bundles` starts its servers from bundles, and any other from the source.

# Conformance files that start no broker, and those that do not depend on TEST_TRANSPORT.
codec=(tests/conformance/{frames,wire_fuzz,wire_vectors}_test.ts)
fixed_transport=(tests/conformance/{cipher_suites,development,readme_io,skipped_offsets_io}_test.ts)
# The conformance files that the gate runs on real processes: streams, caches and queues, and the
# examples of the guides. `quick` runs the suite in memory.
over_quic=(tests/conformance/{publish,subscribe,durable,cache,groups,jobs,readme_io}_test.ts)
# The files of tests/interop that do not use the published client.
third_party=(tests/interop/{bullmq,socket_io,{nats_{subjects,writes},redis_cache,schemathesis}_test.ts})
# The file of tests/deploy that starts an API server.
kubernetes=tests/deploy/kubernetes_test.ts
# The folders with steps of their own. `slow` and `clusters` run the rest of the slow tier.
own_steps=(tests/{browser,compatibility,conformance,deploy,formats,interop,simulation,support})
# `crashes` runs these with every fault, so `scenarios` need not run their sample.
crash_tests=(tests/simulation/{storage,raft/journal_test.ts})
# The gate runs these, so `scenarios` need not.
found_faults=(tests/simulation/{service,maintenance,failed_seeds_test.ts})

# The last Deno that has `publish` built in. Later ones download a program for it, and so would make
# the run depend on a version that is not pinned.
publishing_deno=(npx --yes deno@2.9.9)

# A failure in this track ends the run.
step format gate first - deno fmt --check
step lint gate first - deno lint

step check gate check - deno task check
step jsr gate check npm "${publishing_deno[@]}" publish --dry-run --allow-dirty --quiet --no-check
step readme gate check npm deno task test readme
step readme-runtimes full check npm deno task test readme --all-runtimes
step bench-types full check - deno check --config tests/bench/bench.json tests/bench

step quick gate main - deno task test
step conformance gate main python,bundles deno task test --slow "${over_quic[@]}"
step sim-service gate main - deno task test "${found_faults[@]}"
step conformance-rest full main python,bundles deno task test --slow tests/conformance \
  "${codec[@]/#/--ignore=}" "${over_quic[@]/#/--ignore=}"
step plain gate main - deno task test plain
step slow full main python,bundles \
  deno task test --slow --clusters=none "${own_steps[@]/#/--ignore=}"
step installed full main npm,postgres deno task test installed
step releases full main npm,python,nats-server,redis-server,bundles deno task test releases
step recipes full main npm deno task test recipes
step medusa full main npm,postgres,redis-server deno task test medusa
step release full main npm "${publishing_deno[@]}" task release --dry-run
step staged full main npm "${publishing_deno[@]}" task test staged
step workflows full main actionlint actionlint
step latest-tools nightly main npm env TEST_LATEST=1 deno task test installed --filter "the newest"
step latest-recipes nightly main npm env TEST_LATEST=1 deno task test recipes
step windows named main npm,wine deno task test windows

# Clusters of real processes depend on timing, so their steps share a track.
step failover gate clusters - \
  deno task test tests/cluster/replication/faults_test.ts --filter "a lost leader and broken links"
step formats gate clusters - deno task test tests/formats
step published-client gate clusters python,bundles \
  deno task test tests/interop "${third_party[@]/#/--ignore=}"
step compatibility gate clusters - deno task test --slow tests/compatibility
step rehearsal gate clusters npm deno task test rehearsal
step rehearsal-full full clusters npm deno task test rehearsal --rest
step browser full clusters python,chromium,nginx deno task test tests/browser
step deploy full clusters npm,helm,promtool,rclone \
  deno task test tests/deploy --ignore="$kubernetes"
step kubernetes full clusters helm,kubectl,etcd,kube-apiserver deno task test "$kubernetes"
step locks full clusters go deno task test locks
step kafka-clients full clusters npm,python,go,javac,mvn,kcat,postgres,bundles deno task test kafka-clients
step openapi full clusters python,go deno task test openapi
step kafka-oracle full clusters javac,mvn deno task test kafka-oracle
step bench nightly clusters python,nats-server,redis-server,postgres deno task bench --smoke

# These miss their deadlines beside a busy track, so they start after the two tracks above.
step conformance-tcp full quiet bundles \
  env TEST_TRANSPORT=tcp deno task test --slow tests/conformance \
  "${codec[@]/#/--ignore=}" "${fixed_transport[@]/#/--ignore=}"
step clusters full quiet python,bundles \
  deno task test --slow --clusters=only "${own_steps[@]/#/--ignore=}"
step interop full quiet npm,python,nats-server,redis-server,bundles \
  deno task test "${third_party[@]}"
step upgrade full quiet python deno task test upgrade

# The simulations run in virtual time, so they take whatever CPU the other tracks leave idle.
# They read no Markdown, so `--resume` does not repeat them when only that has changed.
step sim-raft gate idle - deno task sim --seeds 10
step sim-replication gate idle - deno task sim replication --seeds 10
step sim-cluster gate idle - deno task sim cluster --seeds 1 --jobs 1
step sim-maintenance gate idle - deno task sim maintenance --jobs 1
step sim-backup gate idle - deno task sim backup --seeds 20
step sim-mirror gate idle - deno task sim mirror --seeds 100
step sim-storage gate idle - deno task test tests/simulation/storage/crash_points_test.ts
step mutants-apply gate idle - deno task test tests/simulation/mutation_test.ts
step scenarios full idle - deno task test tests/simulation "${crash_tests[@]/#/--ignore=}" \
  "${found_faults[@]/#/--ignore=}"
step crashes full idle - deno task sim --crashes
# A simulation prints how to replay a seed that fails.
step raft-seeds full idle - deno task sim --seed "$new_seed" --seeds 90
step replication-seeds full idle - deno task sim replication --seed "$new_seed" --seeds 90
step cluster-seeds full idle - deno task sim cluster --seed "$new_seed" --seeds 6 --jobs 1
step service-seeds full idle - deno task sim service --seed "$new_seed" --seeds 100 --jobs 1
step maintenance-seeds full idle - \
  deno task sim maintenance --seed "$new_seed" --seeds 4 --jobs 1
step backup-seeds full idle - deno task sim backup --seed "$new_seed" --seeds 400
step mirror-seeds full idle - deno task sim mirror --seed "$new_seed"
step raft-search nightly idle - deno task sim --seed "$new_seed" --minutes 30
step replication-search nightly idle - deno task sim replication --seed "$new_seed" --minutes 30
step cluster-search nightly idle - deno task sim cluster --seed "$new_seed" --minutes 60
step service-search nightly idle - deno task sim service --seed "$new_seed" --minutes 60
step maintenance-search nightly idle - deno task sim maintenance --seed "$new_seed" --minutes 30
step backup-search nightly idle - deno task sim backup --seed "$new_seed"
step cluster-mutants nightly idle - deno task sim cluster --mutants
step raft-mutants nightly idle - deno task sim --mutants
step replication-mutants nightly idle - deno task sim replication --mutants
