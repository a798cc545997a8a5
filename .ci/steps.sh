# shellcheck shell=bash
# Runs the scripts of this directory as steps, each with a deadline and a log in target/ci. Shared by run and full.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# A deadline only ends a step that hangs, so it is several times the usual duration.
declare -A deadlines=([default]=45m [slow-tests]=3h [packages]=2h [soak]=2h)
declare -A running=() started_at=()
finished=()
failed=()

# start_step STEP [COMMAND…]: starts a step in the background, under a command such as nice if one is given.
start_step() {
    local step=$1 log=target/ci/$1.log
    mkdir -p target/ci
    echo "==== SEED=$SEED .ci/$step" >"$log"
    started_at[$step]=$SECONDS
    timeout --kill-after 2m "${DEADLINE:-${deadlines[$step]:-${deadlines[default]}}}" "${@:2}" ".ci/$step" >>"$log" 2>&1 &
    running[$step]=$!
    children=("${running[@]}")
}

# await_step STEP: shows the log of a step until it ends, and records its result.
await_step() {
    local step=$1 pid=${running[$1]} log=target/ci/$1.log status=0 result
    # Not a pipe, which a process that outlives the step would keep open.
    tail -n +1 -f --pid "$pid" "$log" &
    wait "$pid" || status=$?
    wait $!
    # Whatever remains in the step's process group would disturb the next step.
    kill -KILL -- "-$pid" 2>/dev/null || true
    unset "running[$step]"
    children=("${running[@]}")
    case $status/${CI:-false} in
        0/*) result=passed ;;
        "$skipped_status/false") result=skipped ;;
        124/*) result='TIMED OUT' failed+=("$step") ;;
        *) result=FAILED failed+=("$step") ;;
    esac
    finished+=("$(printf '%-18s %-9s %7s  %s' "$step" "$result" $((SECONDS - started_at[$step])) "$log")")
}

run_step() {
    start_step "$1"
    await_step "$1"
}

all_passed() {
    [ ${#failed[@]} -eq 0 ]
}

# Prints a table of the results, and fails if a step has failed.
report() {
    local step
    # Many systems show only the end of a long output.
    for step in "${failed[@]}"; do
        if [ ${#finished[@]} -gt 1 ]; then tail -v -n 20 "target/ci/$step.log"; fi
    done
    printf '\n%-18s %-9s %7s  %s\n' STEP RESULT SECONDS LOG
    printf '%s\n' "${finished[@]}"
    if ! all_passed; then
        printf '\nRepeat with: SEED=%s .ci/full %s\n' "$SEED" "${failed[*]}"
        return 1
    fi
}
