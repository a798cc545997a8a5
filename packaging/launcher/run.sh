# shellcheck shell=sh disable=SC2154
# Shared by the launcher of the packages and that of a checkout, so that both run a command with the same options.

say() {
    printf 'likewise: %s\n' "$*" >&2
}

die() { # CODE MESSAGE
    code=$1
    shift
    say "$*"
    exit "$code"
}

# java_major JAVA: prefers the file `release`, because java -version costs as much as a short command.
java_major() {
    version=
    release=$(dirname "$(readlink -f "$1")")/../release
    if [ -r "$release" ]; then
        version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$release")
    fi
    if [ -z "$version" ]; then
        version=$("$1" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
    fi
    case $version in
        1.*) version=${version#1.} ;;
    esac
    printf '%s\n' "${version%%[!0-9]*}"
}

command_of() {
    for word; do
        case $word in
            -*) ;;
            *)
                printf '%s\n' "$word"
                return
                ;;
        esac
    done
}

# run COMMAND_NAME JAVA_ARGUMENT…: replaces this process with the JVM. The caller sets root, java and java_version.
run() {
    name=$1
    shift
    collector=Serial
    case $name in
        node | gateway | dev | demo)
            # Servers: G1 for short pauses (set explicitly, because on small machines the JVM would choose the serial collector).
            # A node that runs out of memory must exit. Netty's leak detection is only for tests.
            collector=G1
            flags='-XX:+ExitOnOutOfMemoryError -Dio.netty.leakDetection.level=disabled'
            # Caches and filters are read at random, and huge pages make that cheaper. The JVM warns if there are none.
            if grep -qs -e '\[madvise\]' -e '\[always\]' /sys/kernel/mm/transparent_hugepage/enabled; then
                flags="$flags -XX:+UseTransparentHugePages"
            fi
            # glibc gives threads their own memory arenas. RocksDB allocates and frees blocks on many threads, which
            # fragments all arenas. That wastes hundreds of MiB, without a limit.
            MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
            export MALLOC_ARENA_MAX
            ;;
        sim | chaos | bench | replay)
            # Long computations where only throughput counts.
            collector=Parallel
            flags='-Dio.netty.leakDetection.level=disabled'
            ;;
        notify | archive | backup | restore)
            # These run for long, so the optimizing compiler pays off. On running out of memory they exit, to be restarted.
            flags='-Xmx512m -XX:+ExitOnOutOfMemoryError'
            ;;
        *)
            # Client commands exit before the optimizing compiler would help.
            flags='-XX:TieredStopAtLevel=1 -Xmx512m'
            ;;
    esac
    # Every JVM reads these, and a platform may set them for all of its applications.
    ambient=${JAVA_TOOL_OPTIONS:+$JAVA_TOOL_OPTIONS }${JDK_JAVA_OPTIONS:+$JDK_JAVA_OPTIONS }${_JAVA_OPTIONS:-}
    # Java does not start with two collectors.
    case "$ambient ${LIKEWISE_JAVA_OPTS:-}" in
        *+UseG1GC* | *+UseParallelGC* | *+UseSerialGC* | *+UseShenandoahGC* | *+UseZGC*) ;;
        *) flags="-XX:+Use${collector}GC $flags" ;;
    esac
    case $name in
        node | gateway | dev | demo | restore | notify | archive)
            # RocksDB creates its files according to the umask, which Java cannot set.
            umask 077
            ;;
    esac
    # A cursor of the change feed arrives in a header, and can exceed the JDK's limit of 384 KiB in a large cluster.
    flags="$flags -Djdk.http.maxHeaderSize=2097152"
    if [ "$java_version" -ge 24 ]; then
        # RocksDB's and Netty's native code, and Netty's use of Unsafe, without warnings.
        flags="$flags --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
    fi

    # Java decodes arguments according to the locale. It cannot decode non-ASCII ids in the C locale, as under cron, or
    # in one that is not installed, as when ssh passes on the client's.
    export LC_ALL=C.UTF-8

    # Pass on the terminal's width. Shells do not export it, and Java cannot determine it.
    if [ -z "${COLUMNS:-}" ] && [ -t 1 ]; then
        size=$({ stty size </dev/tty; } 2>/dev/null) && COLUMNS=${size#* } && export COLUMNS
    fi

    # Nodes print suggested commands, which must work from any directory.
    program=$root/likewise
    # shellcheck disable=SC3013
    if [ "$(command -v likewise)" -ef "$program" ]; then program=likewise; fi

    # Both lists are split into words on purpose, but Java expands their wildcards itself.
    set -f
    # Options for other applications can name a heap that exceeds ours, or an agent that this runtime cannot load.
    # shellcheck disable=SC2086
    if [ -n "$ambient" ] && ! "$java" -XX:-UsePerfData $flags -version </dev/null >/dev/null 2>&1; then
        say 'ignoring JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS and _JAVA_OPTIONS, because Java does not start with them:' \
            'set the options for Likewise in LIKEWISE_JAVA_OPTS'
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    fi
    # shellcheck disable=SC2086
    exec "$java" -XX:-UsePerfData $flags "-Dlikewise.program=$program" ${LIKEWISE_JAVA_OPTS:-} "$@"
}
