story where-is-a1
title
  en: Where is a1?
  zh: a1 到哪里了？
run replication:async;r1;s1;clients=1;operations=0;latency_us=10000-10000;disk_us=15000-15000;apply_us=40000

step
  until time >= 100ms
  do latency.n1-n2.30000-30000
  do latency.n1-n3.300000-300000
  do do.c1.write
  until reply ok at c1
  claim n1.flushed = 1
  claim n2.end = 0
  claim n3.end = 0
  spot n1 c1 n2 n3
  en: The client c1 pays for an order: write a1. The primary, n1, has a1 on disk and answers: done. It did not wait
    for the standbys n2 and n3, which copy n1.
  zh: 客户端 c1 付款，即写入 a1。主节点 n1 把 a1 落盘后就答复完成，没有等待复制它的从节点 n2 和 n3。

step
  until n2.end = 1
  claim n2.flushed = 0
  claim n3.end = 0
  spot n2 n3
  en: Now a1 has arrived on n2. Its cell is dashed: it is in memory, not on the disk. That is called written.
    To n3 it has only been sent.
  zh: a1 到达 n2。单元格是虚线：只在内存里，还没落盘，这叫已写入。对 n3 来说，它还只是已发送。

step
  until n2.applied = 1
  claim n2.flushed = 1
  claim n3.end = 0
  spot n2 n3 n1
  en: Sent, written, flushed to disk, applied: n2 has taken all four steps, and reads on n2 find a1. n3 is still at
    the first.
  zh: 已发送、已写入、已落盘、已应用：n2 走完了四步，在 n2 上能读到 a1。n3 还停在第一步。
  ask
    en: At this moment n1 burns down, and its network cable with it. Which standby should take over?
    zh: 就在此刻，n1 连同网线一起烧毁。应该由哪个从节点接管？
    wrong
      en: Either: both are copies of n1
      zh: 都行：两个都是 n1 的副本
      why
        en: Copies of different age. With n3 the payment would be gone, though c1 was told that it is done.
        zh: 副本有新有旧。若由 n3 接管，c1 明明得到了确认，付款却没了。
    wrong
      en: The one that answers first
      zh: 先应答的那个
      why
        en: Answering first does not mean having the newest data.
        zh: 应答快不等于数据新。
    right
      en: The one with the newest log
      zh: 日志最新的那个
      why
        en: So the manager must ask both before it chooses. If it cannot reach both, it must wait, or risk losing
          writes.
        zh: 所以管理者必须先问过两个再选。联系不上其中一个时，只能等，或者冒丢失写入的风险。

step
  do cut.n1
  do crash.n1
  until n2.role = primary
  until time >= 1200ms
  claim n2.log.0 = a1
  claim n3.log.0 = a1
  claim not broken acknowledged-survive
  spot n4 n2 n1 n3
  en: After half a second without n1, the manager, n4, asked n2 and n3 how far they are, and promoted n2. It has a1.
    E2 begins epoch 2.
  zh: n1 沉默半秒后，管理者 n4 询问 n2 和 n3 的位置，提升了 n2。a1 还在。E2 表示纪元 2 开始。

step
  spot n2 n3
  en: Now you: have a2 acknowledged, then lost in a failover. You may cut once, crash one server, and give one
    command; heal and restart freely.
  zh: 轮到你了：让 a2 先得到确认，再在故障转移中丢失。可以切断网络一次，让一台服务器崩溃，并发一条命令，恢复网络和重启不限。
  goal
    reach broken acknowledged-survive
    within 10s
    allow cut 1
    allow crash 1
    allow do 1
    solve do cut.n2.n3
    solve do do.c1.write
    solve until reply ok at c1
    solve do crash.n2
    solve do heal
    solve do restart.n1
