# shellcheck shell=bash
# Shared by the scripts in this directory. Changes to the project's root, and creates $scratch, which is removed on exit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

scratch=$(mktemp -d "${TMPDIR:-/tmp}/likewise-ci.XXXXXX")
# Programs that Debian does not package. They are kept between runs.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/likewise-ci
PATH=$PATH:/usr/sbin:/sbin
# The optimizing compiler costs more CPU time than it saves in a JVM that runs for a minute.
short_lived_jvm=-XX:TieredStopAtLevel=1
# The simulator has one thread, and further threads of the collector would spin while they wait for the CPU.
# shellcheck disable=SC2034
simulator_jvm="-ea -Xmx1g -XX:ParallelGCThreads=1 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"
# The seed for steps that explore fresh random inputs. The steps of the merge gate ignore it.
export SEED=${SEED:-$((RANDOM * 32768 + RANDOM + 1))}
# The exit status of a step that cannot run on this machine, as in Automake.
skipped_status=77
# The processes to stop on exit.
children=()

clean_up() {
    local child
    for child in "${children[@]}"; do stop "$child"; done
    rm -rf --one-file-system "$scratch"
}
trap clean_up EXIT
trap 'exit 143' INT TERM

# Java would silently use the default in place of a seed that is not a number.
[[ $SEED =~ ^[1-9][0-9]{0,9}$ ]] || { echo "SEED: $SEED (expected: 1 to 9999999999)" >&2; exit 2; }

# stop PID: terminates a process and waits until it has exited.
stop() {
    kill "$1" 2>/dev/null || true
    while kill -0 "$1" 2>/dev/null; do sleep 0.2; done
}

is_root() {
    [ "$(id -u)" -eq 0 ]
}

# skip REASON: exits a script that cannot run on this machine. In CI, that is a failure.
skip() {
    echo "skipped: $1" >&2
    if [ "${CI:-}" = true ]; then exit 1; fi
    exit $skipped_status
}

# install_from_apt COMMAND PACKAGE: installs a Debian package unless the command exists.
install_from_apt() {
    if command -v "$1" >/dev/null; then return; fi
    if ! is_root || ! command -v apt-get >/dev/null; then skip "$1 is missing: install $2"; fi
    if [ ! -e "$scratch/apt-updated" ]; then apt-get update -qq && touch "$scratch/apt-updated"; fi
    echo "installing $2"
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$2" >/dev/null
}

# install_from_conda COMMAND PACKAGE…: puts the packages of conda-forge on the path, unless the command exists.
install_from_conda() {
    local command=$1 prefix=$tools/$1
    shift
    if command -v "$command" >/dev/null; then return; fi
    if [ ! -e "$prefix/complete" ]; then
        command -v micromamba >/dev/null || skip "$command is missing: install it, or micromamba to fetch it"
        rm -rf "$prefix"
        micromamba create -q -y -p "$prefix" -c conda-forge "$@"
        touch "$prefix/complete"
    fi
    PATH=$PATH:$prefix/bin
}

# Puts Keycloak's kc.sh on the path, from the distribution that its makers publish on Maven Central.
install_keycloak() {
    local version=26.7.3
    if [ ! -e "$tools/keycloak-$version/complete" ]; then
        maven -q -N dependency:copy "-Dartifact=org.keycloak:keycloak-quarkus-dist:$version:tar.gz" "-DoutputDirectory=$scratch"
        mkdir -p "$tools"
        tar -xzf "$scratch/keycloak-quarkus-dist-$version.tar.gz" -C "$tools"
        touch "$tools/keycloak-$version/complete"
    fi
    PATH=$PATH:$tools/keycloak-$version/bin
}

# Installs what the slow disk of the tests needs to compile its library.
install_c_compiler() {
    install_from_apt cc build-essential
}

install_browser() {
    install_from_apt chromium chromium
    install_from_apt chromium-headless-shell chromium-headless-shell
    install_from_apt chromedriver chromium-driver
}

install_node_js() {
    install_from_apt node nodejs
    install_from_apt npm npm
}

maven() {
    mvn -B -Dstyle.color=never "$@"
}

# run_tests NAME ARGUMENT…: runs Maven, with the test reports in MODULE/target/surefire-reports-NAME. Maven would skip
# the remaining modules after a failed test, so the reports decide the result.
run_tests() {
    local reports=surefire-reports-$1 status=0
    shift
    install_from_apt python3 python3
    rm -rf {.,clients,node}/*/target/"$reports"
    maven -Dmaven.test.failure.ignore "-Dtest.reports=$reports" "$@" || status=$?
    .ci/check-reports --failures "$reports" && return "$status"
}

# start_node ADDRESS SETTING…: starts a single node on a loopback address, with the default ports, until the script ends.
start_node() {
    local address=$1 attempts=0
    shift
    # Builds the jars if they are stale.
    ./likewise --version >/dev/null
    local node=(./likewise node --cluster ci --region us --name us-1 --data "$scratch/data")
    [ -d "$scratch/data/db" ] || LIKEWISE_JAVA_OPTS=$short_lived_jvm "${node[@]}" "$@" --init >/dev/null
    LIKEWISE_JAVA_OPTS=$short_lived_jvm "${node[@]}" \
        --http "$address:8080" --admin "$address:7080" --gossip "$address:9080" "$@" >"$scratch/node.log" 2>&1 &
    children+=($!)
    until curl -sf -o /dev/null "http://$address:7080/readyz"; do
        if ! kill -0 $! 2>/dev/null || [ $((++attempts)) -gt 1200 ]; then
            cat "$scratch/node.log" >&2
            return 1
        fi
        sleep 0.5
    done
}

# use_newest_java: switches to the newest LTS release of Java. Fails if it is not installed.
use_newest_java() {
    local home
    for home in ${JAVA_25_HOME:+"$JAVA_25_HOME"} /usr/lib/jvm/*25*; do
        if [ -x "$home/bin/javac" ]; then
            export JAVA_HOME=$home
            return
        fi
    done
    return 1
}

# start_docker: uses a running container engine, or starts one until the script ends.
start_docker() {
    install_from_apt docker docker.io
    if docker info >/dev/null 2>&1; then return; fi
    install_from_apt dockerd docker.io
    dockerd --data-root "$scratch/docker" --exec-root "$scratch/docker-run" --pidfile "$scratch/docker.pid" \
        >"$scratch/docker.log" 2>&1 &
    children+=($!)
    for _ in $(seq 240); do
        if docker info >/dev/null 2>&1; then return; fi
        sleep 0.5
    done
    tail -n 30 "$scratch/docker.log" >&2
    return 1
}

# Every script builds or runs the product.
install_from_apt javac openjdk-17-jdk-headless
install_from_apt mvn maven
