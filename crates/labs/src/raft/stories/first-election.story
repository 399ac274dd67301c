story first-election
title
  en: The first election
  zh: 第一次选举
run raft:basic;r1;s1;servers=5;clients=1

step
  until time >= 5ms
  en: Five servers must carry out the same commands in the same order, so one of them, the leader, has to set the
    order. There is no leader yet. The arc around each server is its election timeout, running down.
  zh: 五台服务器要按同样的顺序执行同样的命令，所以需要一个领导者来决定顺序。现在还没有领导者。每台外圈的弧线是正在流逝
    的选举超时。

step
  until any.role = candidate as C
  spot $C
  en: {C} is the first to hear nothing for its whole timeout. It becomes a candidate in term 1 (each attempt to elect
    a leader has a number, its term), votes for itself and asks the others for their votes.
  zh: {C} 最先在整个超时内没有收到任何消息。它在任期 1 成为候选人（每次尝试选举都有一个编号，即任期），投自己一票，并
    向其他服务器拉票。
  ask
    en: How many votes does {C} need?
    zh: {C} 需要几票？
    wrong
      en: All five
      zh: 全部五票
      why
        en: Then one dead server would stop every election.
        zh: 那样只要一台宕机，就永远选不出领导者。
    wrong
      en: More than any other candidate
      zh: 比其他候选人多即可
      why
        en: Then, if the network is cut in two, each side could elect a leader of the same term.
        zh: 那样网络一旦分成两半，两边可能各自选出同一任期的领导者。
    right
      en: Three, including its own
      zh: 三票，包括自己的一票
      why
        en: Three of five is a majority. Any two majorities have a server in common, and each server votes only once
          per term. So a term never has two leaders.
        zh: 五台中的三台是多数派。任意两个多数派必有交集，而每台服务器每个任期只投一票，所以一个任期不会有两个领导者。

step
  until any.role = leader as L
  spot $L
  claim count role = leader = 1
  en: {L} has a majority and is the leader. It sends heartbeats (AppendEntries, or AE), which reset the timeouts of
    the others before they run out.
  zh: {L} 得到多数派的选票，成为领导者。它不断发出心跳（AppendEntries，简写 AE），在其他服务器超时之前重置它们的定时器。

step
  until note "committed"
  en: A client's command is now in the logs of a majority, in an entry of the leader's own term. That makes it
    committed: it will never be lost, whatever crashes next.
  zh: 客户端的命令已作为当前任期的条目写入多数派的日志，也就是已提交：无论接下来谁崩溃，它都不会丢失。

step
  spot $L
  en: Now you: make {L} a follower again. You may freeze one server, and let it go on whenever you like. (What keeps {L}
    in its place?)
  zh: 轮到你了：让 {L} 重新变成跟随者。你可以冻结一台服务器一次，并随时让它继续。（{L} 靠什么一直当领导者？）
  goal
    reach $L.role = follower
    within 10s
    allow pause 1
    solve do pause.$L
    solve until note "became leader"
    solve do resume.$L
