story tie
title
  en: Two draw the same number
  zh: 两个节点抽到同一个数
run election:random-max;r1;s1

step
  until count number >= 1 >= 5
  until arrives NUMBER
  en: Some tutorials elect a leader like this: each node draws a number from 1 to 10 and sends it to all others, and
    the greatest number wins. Does it work?
  zh: 有些教程这样选领导者：每个节点从 1 到 10 中抽一个数，发给其他所有节点，数字最大者当选。这样行得通吗？

step
  until n3.number = 7
  claim n5.number = 7
  spot n3 n5
  en: n3 and n5 have both drawn 7, and nobody has drawn more.
  zh: n3 和 n5 都抽到了 7，没有谁抽到更大的数。
  ask
    en: Nothing fails in this run. Who becomes the leader?
    zh: 这次运行没有任何故障。谁会成为领导者？
    wrong
      en: n5, because it has the higher id
      zh: n5，因为它的 id 更高
      why
        en: Nobody compares ids here. The variant “The greatest number wins, ids break ties” does; this fault is then
          gone, but others remain.
        zh: 这里没有谁比较 id。变体“数字最大者当选，平局比 id”会比较，这个毛病就没有了，但其他毛病还在。
    wrong
      en: Nobody, so they draw again
      zh: 都不领导，重新抽数
      why
        en: The code has no second round.
        zh: 代码里没有第二轮。
    right
      en: Both n3 and n5
      zh: n3 和 n5 都会
      why
        en: Neither of them has seen a greater number than its own, and the tutorial's code says mine >= theirs.
        zh: 两者都没有见到比自己更大的数，而教程的代码写的是 mine >= theirs。

step
  until broken one-leader-an-epoch
  spot n3 n5
  en: Two leaders, although nothing has failed. With five nodes and numbers up to 10, this happens in 23.3 % of all
    runs; with numbers up to 1000, still in one run out of 400. For n nodes and numbers up to M, the formula is 1 − Σ
    (n/M)((m−1)/M)^(n−1), with m from 1 to M.
  zh: 出现了两个领导者，而没有任何故障。五个节点、数字最大为 10 时，23.3% 的运行都会如此；数字最大为 1000 时仍有四百分
    之一。n 个节点、数字最大为 M 时，公式是 1 − Σ (n/M)((m−1)/M)^(n−1)，m 从 1 到 M。

step
  until time >= 800ms
  claim count role = leader = 2
  claim n1.leader = n3
  en: This will not end by itself: numbers are compared only once, and nothing tells which leader is the newer one.
    What is missing are unique ids, a new epoch for each election, and a majority. The variant “Ephemeral sequential
    znodes” and the Raft lab have them.
  zh: 这种局面不会自行结束：数字只比较一次，也无从判断哪个领导者更新。缺的是唯一 id、每次选举都换新的纪元，以及多数
    派。变体“临时顺序 znode”和 Raft 实验里都有。

step
  en: Now you: leave only one leader, and nobody who follows it. You may crash one node.
  zh: 轮到你了：只留下一个领导者，而且没有谁跟随它。你可以让一个节点崩溃。
  goal
    reach count role = leader = 1 and count leader = n5 = 1
    within 5s
    allow crash 1
    solve do crash.n3
