"""Plays schedules on a real PostgreSQL or MySQL server, and prints their results. See README.md."""

import argparse
import graphlib
import re
import sys
from concurrent.futures import ThreadPoolExecutor, wait

OPERATION = re.compile(r"([rwca])([1-9])(?:\(([xyz])(?:=(-?\d+))?\))?")
REPEATS = 3
# Longer than `deadlock_timeout`, so that a waiter has checked for a deadlock before the next statement starts.
SETTLE_S = 0.04


class Postgres:
    """A connection to PostgreSQL."""

    ID = "SELECT pg_backend_pid()"
    WAITS = "SELECT pid, unnest(pg_blocking_pids(pid)) FROM pg_locks WHERE NOT granted"

    def __init__(self, socket):
        import psycopg

        options = "-c enable_seqscan=off -c enable_bitmapscan=off -c deadlock_timeout=5ms"
        self.cursor = psycopg.connect(host=socket, user="postgres", options=options, autocommit=True).cursor()

    def begin(self, level):
        query(self, "BEGIN ISOLATION LEVEL " + level.replace("-", " "))

    def failure(self, error):
        conflict = "fail-ww" if "concurrent update" in str(error) else "fail-rw"
        return {"40001": conflict, "40P01": "deadlock"}.get(getattr(error, "sqlstate", None))


class MySql:
    """A connection to MySQL."""

    ID = "SELECT PS_CURRENT_THREAD_ID()"
    WAITS = "SELECT requesting_thread_id, blocking_thread_id FROM performance_schema.data_lock_waits"

    def __init__(self, socket):
        import pymysql

        self.cursor = pymysql.connect(unix_socket=socket, user="root", autocommit=True).cursor()
        query(self, "CREATE DATABASE IF NOT EXISTS recording")
        query(self, "USE recording")

    def begin(self, level):
        query(self, "SET TRANSACTION ISOLATION LEVEL " + level.removeprefix("mysql-").replace("-", " "))
        query(self, "BEGIN")

    def failure(self, error):
        return "deadlock" if error.args[:1] == (1213,) else None


def query(connection, sql):
    connection.cursor.execute(sql)
    return connection.cursor.fetchall() if connection.cursor.description else []


def execute(session, kind, row, value):
    """Runs one operation, and returns its result."""
    if session.has_failed:
        return "skip"
    read, update = f"SELECT v FROM kv WHERE k = '{row}'", f"UPDATE kv SET v = {value} WHERE k = '{row}'"
    try:
        rows = query(session, {"r": read, "w": update, "c": "COMMIT", "a": "ROLLBACK"}[kind])
        return str(rows[0][0]) if rows else "ok"
    except Exception as error:
        if not session.failure(error):
            raise
        session.has_failed = True
        query(session, "ROLLBACK")
        return session.failure(error)


def settle(admin, running):
    """Returns when every statement has finished, or waits for a lock outside any deadlock."""
    while pending := {session.id: future for session, future in running.items() if not future.done()}:
        if wait(pending.values(), SETTLE_S, "FIRST_COMPLETED").done:
            continue
        waits = query(admin, admin.WAITS)
        graph = {waiter: [to for source, to in waits if source == waiter] for waiter in pending}
        try:
            graphlib.TopologicalSorter(graph).prepare()
        except graphlib.CycleError:
            continue
        if all(graph.values()):
            return


def play(admin, sessions, pool, level, schedule):
    """Returns the columns `results` and `final`, or `None` after a race. Every transaction must commit or abort."""
    query(admin, "TRUNCATE kv")
    query(admin, "INSERT INTO kv VALUES ('x', 10), ('y', 20), ('z', 30)")
    unplayed = {index: OPERATION.fullmatch(word).groups() for index, word in enumerate(schedule.split())}
    running, results, has_raced = {}, {}, False
    while unplayed:
        waiting = [session for session, future in running.items() if not future.done()]
        index = min(index for index, operation in unplayed.items() if sessions[operation[1]] not in waiting)
        kind, number, row, value = unplayed.pop(index)
        session = sessions[number]
        if session not in running:
            session.has_failed = False
            session.begin(level)
        session.row = row
        future = running[session] = pool.submit(execute, session, kind, row, value)
        settle(admin, running)
        if level == "read-committed" and kind == "c":
            # PostgreSQL's waiters leave their queue, and compete for the row's new version.
            rows = [waiter.row for waiter in waiting]
            has_raced |= any(running[waiter].done() and rows.count(waiter.row) > 1 for waiter in waiting)
        results[index] = ("" if future.done() else "wait:", future)
    if has_raced:
        return None
    words = [prefix + future.result() for _, (prefix, future) in sorted(results.items())]
    return " ".join(words), " ".join(f"{k}={v}" for k, v in query(admin, "SELECT k, v FROM kv ORDER BY k"))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", choices=["postgres", "mysql"])
    parser.add_argument("socket", help="PostgreSQL's socket directory, or MySQL's socket file")
    args = parser.parse_args()
    connect = Postgres if args.server == "postgres" else MySql
    admin, sessions = connect(args.socket), {number: connect(args.socket) for number in "123456789"}
    for session in sessions.values():
        session.id = query(session, session.ID)[0][0]
    query(admin, "CREATE TABLE IF NOT EXISTS kv (k char(1) PRIMARY KEY, v int)")
    print("level\tschedule\tresults\tfinal")
    with ThreadPoolExecutor(len(sessions)) as pool:
        for line in sys.stdin.read().splitlines()[1:]:
            level, schedule = line.split("\t")[:2]
            outcomes = {play(admin, sessions, pool, level, schedule) for _ in range(REPEATS)}
            if len(outcomes) == 1 and None not in outcomes:
                print(level, schedule, *outcomes.pop(), sep="\t", flush=True)
            else:
                print("omitted, because its results may vary:", level, schedule, file=sys.stderr)


if __name__ == "__main__":
    main()
