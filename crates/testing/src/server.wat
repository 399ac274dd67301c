;; An echo server that turns a request into its reply by replacing text. `modules.rs` adds `$ticks` and `$fault`.
;;
;; Memory: an I/O vector at 0, a result at 8, subscriptions at 64, events at 192, strings from 256, the request in the
;; second page and the reply after it.
(import "wasi_snapshot_preview1" "fd_read" (func $fd_read (param i32 i32 i32 i32) (result i32)))
(import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))
(import "wasi_snapshot_preview1" "fd_fdstat_set_flags" (func $set_flags (param i32 i32) (result i32)))
(import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
(import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
(memory (export "memory") 4)
(table 1 funcref)
(elem (i32.const 0) $serve)
(global $in (mut i32) (i32.const 0))
(global $out (mut i32) (i32.const 0))
(global $has_replied (mut i32) (i32.const 0))
(data (i32.const 256) "\"src\"")
(data (i32.const 272) "\"dest\"")
(data (i32.const 288) "\"msg_id\"")
(data (i32.const 304) "\"in_reply_to\"")
(data (i32.const 320) "\"type\":\"")
(data (i32.const 336) "\"")
(data (i32.const 352) "_ok\"")
(data (i32.const 368) "tick\n")
(data (i32.const 384) "handled a request\n")

(func $write (param $fd i32) (param $address i32) (param $len i32)
  (i32.store (i32.const 0) (local.get $address))
  (i32.store (i32.const 4) (local.get $len))
  (drop (call $fd_write (local.get $fd) (i32.const 0) (i32.const 1) (i32.const 8))))

;; Appends the byte at an address to the reply, and returns the next address.
(func $copy (param $address i32) (result i32)
  (i32.store8 (global.get $out) (i32.load8_u (local.get $address)))
  (global.set $out (i32.add (global.get $out) (i32.const 1)))
  (i32.add (local.get $address) (i32.const 1)))

;; If the request continues with the C string `$old`, skips it, appends `$new` and returns 1.
(func $replace (param $old i32) (param $new i32) (result i32) (local $at i32)
  (local.set $at (global.get $in))
  (loop $compare
    (if (i32.ne (i32.load8_u (local.get $at)) (i32.load8_u (local.get $old))) (then (return (i32.const 0))))
    (local.set $at (i32.add (local.get $at) (i32.const 1)))
    (br_if $compare (i32.load8_u (local.tee $old (i32.add (local.get $old) (i32.const 1))))))
  (global.set $in (local.get $at))
  (loop $append (br_if $append (i32.load8_u (local.tee $new (call $copy (local.get $new))))))
  (i32.const 1))

(func $reply (param $end i32)
  (global.set $in (i32.const 0x10000))
  (global.set $out (i32.const 0x20000))
  (loop $next
    (br_if $next (call $replace (i32.const 256) (i32.const 272)))
    (br_if $next (call $replace (i32.const 272) (i32.const 256)))
    (br_if $next (call $replace (i32.const 288) (i32.const 304)))
    (if (call $replace (i32.const 320) (i32.const 320))
      (then (loop $type
        (br_if $next (call $replace (i32.const 336) (i32.const 352)))
        (global.set $in (call $copy (global.get $in)))
        (br $type))))
    (global.set $in (call $copy (global.get $in)))
    (br_if $next (i32.lt_u (global.get $in) (local.get $end))))
  (call $write (i32.const 1) (i32.const 0x20000) (i32.sub (global.get $out) (i32.const 0x20000))))

(func $serve
  (i32.store (i32.const 0) (i32.const 0x10000))
  (i32.store (i32.const 4) (i32.const 0x10000))
  (if (call $fd_read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8))
    (then
      (if (global.get $ticks) (then (call $write (i32.const 2) (i32.const 368) (i32.const 5))))
      (return)))
  (i32.add (i32.const 0x10000) (i32.load (i32.const 8)))
  (if (global.get $has_replied) (then (call $fault)))
  (call $reply)
  (global.set $has_replied (i32.const 1))
  (call $write (i32.const 2) (i32.const 384) (i32.const 18)))

;; The host resumes a Go program by calling the next two functions.
(func $wait (param i32) (result i32)
  (call $poll (i32.const 64) (i32.const 192) (i32.add (i32.const 1) (global.get $ticks)) (i32.const 8)))

(func $run
  (loop $forever
    (call_indirect (i32.const 0))
    (drop (call $wait (i32.const 0)))
    (br $forever)))

(func (export "_start")
  ;; Make standard input non-blocking, and subscribe to it and to 100 ms on the monotonic clock.
  (drop (call $set_flags (i32.const 0) (i32.const 4)))
  (i32.store8 (i32.const 72) (i32.const 1))
  (i32.store (i32.const 128) (i32.const 1))
  (i64.store (i32.const 136) (i64.const 100_000_000))
  (call $run))
