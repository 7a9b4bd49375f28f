#!/bin/bash
# check.sh LOSTREPLY: exits with 0 if the saved tests pass with each right fix, and with no wrong one. It takes about 5 minutes.
lr=$(realpath "$(command -v "$1")"); work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
cp -r "$(dirname "$0")" "$work/notify"; cd "$work/notify" || exit 2
mv scenarios by-hand # or try would use their system.yaml
bad=0
want() { local status=$1 what=$2; shift 2; env "$@" >"$work/out" 2>&1; local got=$?; cat "$work/out" >&2
  if [[ $got == $status ]]; then echo "ok     $what"; else echo "WRONG  $what (exit $got)"; bad=1; fi; }
tests=("$lr" run lostreply-tests)

want 0 "dry run" "$lr" try --dry-run '/usr/bin/python3 api.py' '/usr/bin/python3 worker.py' --setup 'psql -f schema.sql' --job 'sh job.sh ${n}'
echo "roles: {tenants.credits: result, notifications.attempts: ignore, deliveries.attempts: ignore, notifications.sms_sid: ignore, 'notifications.status:unknown': ignore}" >>lostreply-tests/system.yaml
want 1 "stage 0 has an expired lease" STAGE=0 "$lr" try --only pause
want 1 "stage 0 has more findings" STAGE=0 "$lr" try --only killed,outage
want 1 "stage 1 has findings" STAGE=1 "$lr" try --only killed,duplicate
cp "$work/out" "$work/stage1"
want 0 "stage 1: the double debit is told" grep -q tenants.credits "$work/stage1"

want 0 "the tests pass with stage 2" STAGE=2 "${tests[@]}"
want 0 "the tests pass with stage 3" STAGE=3 "${tests[@]}"
want 0 "the test passes with 'a state of its own', as its Fix says" STAGE=4 "${tests[@]}" --run unknown-as-failure

want 1 "a dropped SMS fails" STAGE=2 BUG=nosms "${tests[@]}" --run no-checkpoint
want 1 "marking the SMS first fails" STAGE=2 BUG=first "${tests[@]}" --run no-checkpoint
want 1 "swapping the two calls fails" STAGE=2 BUG=swap "${tests[@]}" --run no-checkpoint
want 1 "keys in memory fail" STAGE=2 BUG=memory "${tests[@]}" --run no-deduplication
want 1 "the double debit, put back, fails" STAGE=2 BUG=split "${tests[@]}"
want '[13]' "the expired lease, put back into stage 3, does not pass" STAGE=3 BUG=nofence "${tests[@]}" --run expired-lease
want '[13]' "giving up, put back into stage 3, does not pass" STAGE=3 BUG=giveup "${tests[@]}" --run unknown-as-failure

want 1 "the scenarios by hand fail with stage 0" STAGE=0 "$lr" run by-hand
want 0 "the scenarios by hand pass with stage 3" STAGE=3 "$lr" run by-hand
exit $bad
