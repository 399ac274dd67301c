#!/bin/sh
# MySQL 9.6.0, repeatable read: the binary log's settings decide whether a transaction reads its own update.
#
# T1 reads 10. T2 sets the row to 11 and commits. T1 also sets it to 11, and reads it again.
#
# Expected: an update that changes nothing creates no version, so T1 reads 10 from its snapshot on any server.
# Observed: it reads 10 with the default settings, but 11 with `binlog_row_image=MINIMAL`, `binlog_format=STATEMENT`
#   or `--skip-log-bin`. In every case, the update reports 0 changed rows.
# Impact: code that is tested on a server without a binary log can read a stale value in production.
# Workaround: read with `FOR UPDATE`, which returns the latest version.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
{
    micromamba create -y -q -p "$dir/env" -c conda-forge mysql-server=9.6.0 &&
        python3 -m pip install -q --target "$dir/lib" pymysql==1.2.4 &&
        "$dir/env/bin/mysqld" --no-defaults --user="$(id -un)" --datadir="$dir/data" --initialize-insecure
} >&2 || exit 2
PYTHONPATH=$dir/lib python3 - "$dir" "$(id -un)" <<'PYTHON'
import subprocess, sys, time
import pymysql

directory, user = sys.argv[1:]

def connect():
    for _ in range(150):
        try:
            return pymysql.connect(unix_socket=f"{directory}/socket", user="root", autocommit=True).cursor()
        except pymysql.OperationalError:
            time.sleep(0.2)
    sys.exit(2)

def read(cursor, suffix=""):
    cursor.execute("SELECT v FROM test.kv WHERE k = 1 " + suffix)
    return cursor.fetchone()[0]

def measure(*options):
    server = subprocess.Popen(
        [f"{directory}/env/bin/mysqld", "--no-defaults", f"--user={user}", f"--datadir={directory}/data",
         f"--socket={directory}/socket", "--skip-networking", "--loose-mysqlx=0", "--log-error", *options])
    try:
        first, second = connect(), connect()
        second.execute("CREATE DATABASE IF NOT EXISTS test")
        second.execute("CREATE TABLE IF NOT EXISTS test.kv (k int PRIMARY KEY, v int)")
        second.execute("REPLACE test.kv VALUES (1, 10)")
        first.execute("BEGIN")
        read(first)
        second.execute("UPDATE test.kv SET v = 11 WHERE k = 1")
        changed = first.execute("UPDATE test.kv SET v = 11 WHERE k = 1")
        plain, locking = read(first), read(first, "FOR UPDATE")
        first.connection.close()
        second.connection.close()
    finally:
        server.terminate()
        server.wait()
    print(f"{' '.join(options) or 'defaults'}: {changed} rows changed; reads {plain}, and {locking} with FOR UPDATE")
    return changed, plain, locking

results = [measure(), *map(measure, ["--binlog-row-image=MINIMAL", "--binlog-format=STATEMENT", "--skip-log-bin"])]
sys.exit(results != [(0, 10, 11)] + 3 * [(0, 11, 11)])
PYTHON
