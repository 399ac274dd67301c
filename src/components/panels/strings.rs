//! Localised strings for the panels, the home page and the top bar.

use faultscope_framework::lab::i18n::{Lang, LocalizedText};

/// Defines `LocalizedText` constants, and a list of them for the test below.
macro_rules! strings {
    ($group:ident; $($name:ident: $en:literal, $zh:literal;)*) => {
        $(pub(crate) const $name: LocalizedText = LocalizedText::new($en, $zh);)*
        #[cfg(test)]
        const $group: &[(&str, LocalizedText)] = &[$((stringify!($name), $name)),*];
    };
}

// Shared strings.
strings! {
    COMMON;
    CLOSE: "Close", "关闭";
    NONE: "none", "无";
    YES: "yes", "是";
    NO: "no", "否";
    EMPTY: "empty", "空";
    ONE_ENTRY: "1 entry", "1 项";
    ENTRIES: "{count} entries", "{count} 项";
    MORE: "{count} more", "另有 {count} 项";
    NODES: "Nodes", "节点";
    NODE_AND_STATUS: "{node}, {status}", "{node}，{status}";
    ROLE_AND_STATUS: "{role}, {status}", "{role}，{status}";
    ACTIONS: "Actions", "操作";
    LOADING: "Loading …", "正在加载……";
    BACK: "Back", "上一步";
}

// The top bar.
strings! {
    TOP_BAR;
    ALL_LABS: "Faultscope, all labs", "Faultscope，全部实验";
    VARIANTS: "Variants", "变体";
    CORRECT_VARIANTS: "Right", "正确的变体";
    CORRECT_COUNT: "{count} right variants", "{count} 个正确的变体";
    WITHOUT_RULES: "Without the rules: {rules}", "去掉了规则：{rules}";
    FLAWED_VARIANTS: "Break it", "攻破它";
    FLAWED_ONE: "Break it: 1 naive variant", "攻破它：1 个缺陷变体";
    FLAWED_COUNT: "Break it: {count} naive variants", "攻破它：{count} 个缺陷变体";
    SETTINGS: "Settings", "设置";
    SHARE: "Share", "分享";
    SHORTCUTS: "Keys", "快捷键";
    LANGUAGE: "Language", "语言";
    THEME: "Colours", "配色";
    THEME_SYSTEM: "As the system", "跟随系统";
    THEME_LIGHT: "Light", "浅色";
    THEME_DARK: "Dark", "深色";
    MENU: "More", "更多";
}

// Exports.
strings! {
    FILES;
    EXPORT: "Take it along", "导出文件";
    SPAN: "Time span", "时间区间";
    SPAN_HELP: "For the space-time diagram, the animation and the sequence diagram, in ms.",
        "用于时空图、动画和时序图，单位为毫秒。";
    SPAN_FROM: "from", "从";
    SPAN_UNTIL: "to", "到";
    SPAN_INVALID: "Enter two times in milliseconds, the earlier one first.", "请填两个时间（毫秒），先早后晚。";
    DOWNLOAD_BLOCKED: "The browser does not allow saving files here.", "浏览器不允许在此保存文件。";
    FILE_RUN: "Run", "运行文件";
    FILE_RUN_HELP: "The run as a short text. It can be opened here and on the command line.",
        "一小段文本，可在本页或命令行中打开。";
    FILE_PICTURE: "Picture", "图片";
    FILE_PICTURE_HELP: "The stage at this step, as SVG for slides.", "当前这一步的舞台，SVG，适合幻灯片。";
    FILE_SPACETIME: "Space-time diagram", "时空图";
    FILE_SPACETIME_HELP: "One lane for each node, one line for each message, as SVG.",
        "每个节点一条泳道，每条消息一条线，SVG。";
    FILE_ANIMATION: "Animation", "动画";
    FILE_ANIMATION_HELP: "The stage during this time span, as an SVG that plays by itself.",
        "区间内的舞台，会自己播放的 SVG。";
    FILE_EVENTS: "Events", "事件";
    FILE_EVENTS_HELP: "Every step with its vector clock, as JSON Lines.", "每一步及其向量时钟，JSON Lines。";
    FILE_STATES: "States", "状态";
    FILE_STATES_HELP: "Every change of a node's state, as JSON Lines.", "节点状态的每次变化，JSON Lines。";
    FILE_HISTORY: "History", "操作历史";
    FILE_HISTORY_HELP: "Every command with its answer, for a linearizability checker.",
        "每条命令及其结果，供线性一致性检查器使用。";
    FILE_SHIVIZ: "ShiViz log", "ShiViz 日志";
    FILE_SHIVIZ_HELP: "Can be opened in ShiViz as it is.", "可直接用 ShiViz 打开。";
    FILE_MERMAID: "Mermaid", "Mermaid 时序图";
    FILE_MERMAID_HELP: "A sequence diagram for documents in Markdown.", "可放进 Markdown 文档的时序图。";
}

// The home page.
strings! {
    HOME;
    TAGLINE: "Break a distributed system, watch every message, and see the step where a property fails.",
        "亲手弄坏一个分布式系统，看清每一条消息，找到性质被违反的那一步。";
    FIND: "Find a lab, a fault or a variant", "查找实验、故障或变体";
    LABS_COUNT: "{count} labs", "{count} 个实验";
    LABS_ONE: "1 lab", "1 个实验";
    FOUND_COUNT: "{found} of {count} labs", "{found} / {count} 个实验";
    FOUND_NONE: "No lab mentions “{text}” in its name, description or variants.", "没有哪个实验的名称、简介或变体包含“{text}”。";
    CLEAR: "Show all labs", "显示全部实验";
    ONE_VARIANT: "1 variant", "1 个变体";
    VARIANT_COUNT: "{count} variants", "{count} 个变体";
    BROKEN_BY: "Broken by", "败于";
    HERO_CAPTION: "One run of {lab}: {messages} messages in {time}, {lost} of them lost.",
        "{lab} 的一次运行：{time} 内 {messages} 条消息，丢失 {lost} 条。";
    HERO_LABEL: "A space-time diagram: one lane for each node, one line for each message.", "时空图：每个节点一条线，每条消息一道斜线。";
    IMPORT_TITLE: "Yours", "你的运行";
    IMPORT_PROMPT: "Do you have a run already?", "已有一次运行？";
    OPEN_A_RUN: "Open a run", "打开运行";
    OPEN_RUN_HELP: "A run is a short text: lab, settings, seed, actions. It replays bit for bit.",
        "一次运行就是一段短文本：实验、设置、种子和操作，可逐位重放。";
    PASTE: "Link or text of a run", "运行的链接或文本";
    OPEN: "Open", "打开";
    DROP_HERE: "Drop a file here, or", "把文件拖到这里，或";
    CHOOSE_FILE: "choose one", "选择文件";
    FOOT_REAL: "Real state machines, virtual time, nothing scripted.", "真实的状态机，虚拟的时间，没有预先编排的动画。";
    FOOT_OFFLINE: "Works offline, from a folder or a USB stick.", "可离线使用，放在文件夹或 U 盘里即可。";
    FOOT_KEYS: "In a lab, ? lists the keys.", "在实验页按 ? 查看快捷键。";
}

// The lab introduction and commands.
strings! {
    ABOUT_AND_COMMANDS;
    ABOUT: "About", "简介";
    SEND_COMMAND: "Ask a node", "向节点发命令";
    FAULT_MODEL: "Faults that it withstands", "它能承受的故障";
    MODEL_FIDELITY: "How far to trust this", "这个实验有多可信";
    MODELED: "Modelled:", "模拟了：";
    NOT_MODELED: "Left out:", "没有模拟：";
    PRODUCTS: "Real products, by their settings", "真实产品及其设置";
    MEASURED_IN: "Measured beside them: {experiment}", "对照测量：{experiment}";
    NO_FAULTS: "no faults at all", "不能承受任何故障";
    ALL_DOWN: "crashes of any number of servers", "任意数量的服务器宕机";
    MAX_DOWN: "at most {down} of {servers} servers down at once", "{servers} 台服务器中最多同时宕机 {down} 台";
    ASSUMPTIONS_VIOLATED: "This run goes beyond what the variant assumes", "本次运行超出了它的假设";
    RECIPIENT: "at", "发给";
    SEND: "Send", "发送";
    NO_RECIPIENT: "No node can take this now.", "目前没有节点能接受这条命令。";
    DECREMENT: "{what}: one less", "{what}减一";
    INCREMENT: "{what}: one more", "{what}加一";
}

// Lessons.
strings! {
    LESSON_STRINGS;
    LESSON: "Story", "故事";
    LESSONS: "Stories", "故事";
    OTHER_LESSONS: "Other stories", "其他故事";
    LESSON_PROGRESS: "Story · {place} / {count}", "故事 · {place} / {count}";
    LESSON_NOT_FETCHED: "The story cannot be fetched from {path}. Is the page offline?", "无法从 {path} 获取这个故事，是否已离线？";
    PREDICT: "Predict", "先猜一猜";
    CORRECT_ANSWER: " (right)", "（正确）";
    WRONG_ANSWER: " (wrong)", "（错误）";
    REVEAL: "Reveal", "揭晓答案";
    NEXT: "Next", "下一步";
    FINISH: "Finish", "结束";
    LEAVE: "Leave", "退出";
    REPLAY_STEP: "Play this step again", "重放这一步";
    SKIP: "Skip", "跳过";
    LESSON_ENDED: "Now it is yours", "现在归你了";
    LESSON_ENDED_HELP: "The run stands where the story ended. Crash a node, cut the network, play on.",
        "运行停在故事结束的地方。可以让节点崩溃、切断网络，再继续播放。";
    NEXT_LESSON: "Next: {title}", "下一个：{title}";
    GOAL: "Your turn", "轮到你了";
    GOAL_WON: "Done, with no more than was allowed.", "已达成，且没有超出限额。";
    GOAL_OVER_BUDGET: "You have used more than is allowed: undo something.", "超出限额，请撤销一些操作。";
    GOAL_CHANGED: "What happened before your turn was changed. Begin this step again.",
        "轮到你之前的内容被改动过，请从这一步重新开始。";
    GOAL_OPEN: "Not done yet. You have {time} of the run's time.", "尚未达成，须在运行时间 {time} 内完成。";
    GOAL_BEGUN: "Not done yet. Press ▶︎ to let time pass, {time} at most.", "尚未达成。按 ▶︎ 让时间前进，最多 {time}。";
    CRASH_HINT: "Touch a node to crash or restart it.", "点一个节点，可让它崩溃或重启。";
    PAUSE_HINT: "Touch a node to freeze it, or to let it go on.", "点一个节点，可冻结它或让它继续。";
    CUT_HINT: "Choose Cut, then draw a line across links.", "先选“切断”，再在链路上划一道线。";
    MESSAGE_HINT: "Stop the run, and touch a message.", "先暂停，再点一条消息。";
    DEFAULT_HINT: "Touch a node, or look under All faults.", "点一个节点，或打开“全部故障”。";
    GOAL_LATE: "The {time} are over. Begin this step again.", "{time} 已过，请从这一步重新开始。";
    GOAL_SHOWN: "This is one way. Now find one yourself.", "这是一种办法。现在自己试一试。";
    SHOW_SOLUTION: "Show me a way", "演示一种办法";
    REVEAL_DIAGRAM: "Give up, light the stage", "放弃，点亮舞台";
    TRY_AGAIN: "Try again", "再试一次";
}

// The inspector and context actions.
strings! {
    INSPECTOR_STRINGS;
    INSPECTOR: "Inspector", "检查器";
    STATE: "State", "状态";
    CHANGED_AT: "changed at step {step}", "第 {step} 步有变化";
    STEP_WITHOUT_CHANGE: "step {step} changed nothing", "第 {step} 步没有变化";
    PREVIOUS_NODE_STEP: "The previous step of {node}", "{node} 的上一步";
    NEXT_NODE_STEP: "The next step of {node}", "{node} 的下一步";
    ADDED: "new: ", "新增：";
    REMOVED: "gone: ", "移除：";
    NOT_STARTED: "nothing happened yet", "尚未发生任何事";
    WAS: "was ", "原为 ";
    MESSAGE: "Message", "消息";
    MESSAGE_NUMBER: "number {number}", "第 {number} 号";
    MESSAGE_GONE: "This message has already arrived or is lost.", "这条消息已送达或丢失。";
    DESELECT: "Back to the nodes", "回到节点";
    MORE_ACTIONS: "More", "更多";
    SENT: "sent", "发送于";
    ARRIVES: "arrives", "到达";
    ARRIVES_IN: "{time}, in {left}", "{time}，还有 {left}";
    HELD_BACK: "held by hand", "被扣住";
    QUEUED_AT_PAUSED_NODE: "waits at a frozen node", "在已冻结的节点门口等待";
    WILL_BE_LOST: "the link loses it", "将在链路上丢失";
    LOST_TO_PARTITION: "dies at the cut", "将在切断处丢失";
    BODY: "body", "内容";
    INSPECT: "Inspect", "检查";
    ACTIONS_OF: "What to do to {what}", "对 {what} 的操作";
    CRASH: "Crash", "崩溃";
    CRASH_KEEPING_WRITES: "Crash, its writes survive", "崩溃，保留未完成的写入";
    RESTART: "Restart", "重启";
    BEGIN: "See what happens", "看看会怎样";
    START: "New here? Begin with “{story}”", "第一次来？从“{story}”开始";
    COURSE: "The course", "课程";
    PSEUDOCODE: "As tutorials print it", "教程里这样写";
    PRESENTATION: "For a projector", "投影大屏";
    PAUSE_NODE: "Freeze", "冻结";
    RESUME_NODE: "Thaw", "解冻";
    OLDEST_FIRST: "Take inputs in order of arrival", "按到达先后处理积压";
    TIMERS_FIRST: "Take timers first, then messages", "先处理定时器，再处理消息";
    MESSAGES_FIRST: "Take messages first, then timers", "先处理消息，再处理定时器";
    ISOLATE: "Cut off from all others", "与全部节点切断";
    BLOCK_OUTGOING: "Cut off only what it sends", "只切断它的发送";
    HEAL: "Heal", "恢复链路";
    FIRE: "Fire {timer} ({left} left)", "触发 {timer}（还剩 {left}）";
    FINISH_WRITE: "Finish its write now", "立即完成写盘";
    SLOW_DISK_PRESET: "Slow disk: 200 ms per write", "磁盘变慢：每次写盘 200 ms";
    SLOW_PROCESSOR_PRESET: "Slow processor: 20 ms per input", "处理器变慢：每个输入 20 ms";
    RESET_PROCESSOR: "Fast processor again", "处理器恢复正常";
    LOSE_DISK: "Lose its disk", "丢失磁盘数据";
    CLOCK_BEHIND: "Clock jumps back 500 ms", "时钟回跳 500 ms";
    CLOCK_AHEAD: "Clock 500 ms ahead", "时钟拨快 500 ms";
    CLOCK_FAST: "Clock 20% fast", "时钟走快 20%";
    RESET_CLOCK: "Set its clock right", "校准时钟";
    DROP: "Drop", "丢弃";
    DELIVER: "Deliver now", "立即送达";
    HOLD: "Hold", "扣住";
    RELEASE: "Release", "放行";
    DUPLICATE: "Duplicate", "复制";
    DELAY: "Delay by 50 ms", "推迟 50 ms";
    OUTSIDE_FAULT_MODEL_BADGE: "beyond what this variant assumes", "超出本变体的假设";
}

// The sheet of all faults.
strings! {
    FAULT_SHEET;
    ALL_FAULTS: "All faults", "全部故障";
    ACTIVE_FAULTS: "Faults right now", "当前存在的故障";
    NO_ACTIVE_FAULTS: "None: all nodes are running, and all links are as set.", "没有：节点都在运行，链路都是设定的样子。";
    REPAIR_ALL: "Mend everything", "全部修复";
    NODES_AND_ZONES: "Nodes and zones", "节点与可用区";
    TARGET: "Where", "对象";
    FAULT_KIND: "What", "故障";
    SLOW_DISK: "Slow disk", "磁盘变慢";
    SLOW_PROCESSOR: "Slow processor", "处理器变慢";
    CLOCK_OFFSET: "Clock off by", "时钟偏移";
    CLOCK_DRIFT: "Clock drifts by", "时钟漂移";
    CLOCK_JUMP: "Clock jumps by", "时钟跳变";
    LINKS: "Links", "链路";
    ALL_LINKS: "all", "全部";
    FROM: "From", "从";
    TO: "To", "到";
    LATENCY_UNIFORM: "Latency, uniform", "延迟，均匀分布";
    LATENCY_EXPONENTIAL: "Latency, exponential (least – mean)", "延迟，指数分布（下限 – 均值）";
    LATENCY_HEAVY: "Latency, heavy tail (least – mean)", "延迟，重尾分布（下限 – 均值）";
    LOSS: "Loss", "丢包";
    DUPLICATION: "Duplication", "重复";
    REORDERING: "Reordering", "乱序";
    AT_LEAST: "from", "从";
    AMOUNT: "by how much", "多少";
    CUT_BETWEEN: "Cut between two groups", "在两组之间切断";
    CUT_BETWEEN_HELP: "Touch a node to put it on a side. A node on neither side can still reach all others.",
        "点节点选择它在哪一侧；不属于任何一侧的节点仍与所有节点连通。";
    NO_SIDE: "no side", "不参与";
    SIDE_A: "side A", "A 侧";
    SIDE_B: "side B", "B 侧";
    ONE_WAY: "Only from A to B", "仅切断 A 到 B";
    AS_TEXT: "In words", "文字形式";
    AS_TEXT_HELP: "Any action, as it stands in a run's text.", "任意动作，写法与运行文本相同。";
    APPLY: "Do it now", "立即执行";
    RANDOM_FAULTS: "Random faults", "随机故障";
    RANDOM_FAULTS_HELP: "Drawn at random from a seed, from the cursor onwards. A single undo removes them all.", "由种子抽取，从游标处开始；一次撤销即可全部撤回。";
    FAULT_RATE: "Faults", "故障频率";
    FAULT_BUDGET: "At most", "最多次数";
    FAULT_DURATION: "For", "持续时间";
    TIMES: "times", "次";
    PER_SECOND: "per second", "次/秒";
    SECONDS: "s", "秒";
    HEAL_AT_END: "Undo all of them at the end", "最后全部恢复";
    EXCEED_FAULT_MODEL: "Include faults that the variant does not assume", "包括变体未假设的故障";
    START_RANDOM_FAULTS: "Start", "开始";
    OUTSIDE_FAULT_MODEL: "Goes beyond what this variant assumes: {what}.", "超出本变体的假设：{what}。";
}

// The fault toolbar.
strings! {
    FAULT_BAR;
    FAULTS: "Faults", "故障";
    SELECT: "Select", "选择";
    CUT: "Cut", "切断";
    UNDO: "Undo", "撤销";
    REDO: "Redo", "重做";
    SELECT_HELP: "Pick up a node or a message", "拾取一个节点或一条消息";
    CUT_HELP: "Draw a line across links", "在链路上划一道线";
    CRASH_HELP: "Touch a node: it crashes, or restarts", "点一个节点，使它崩溃或重启";
    PAUSE_NODE_HELP: "Touch a node: it freezes, or thaws", "点一个节点，使它冻结或解冻";
    DROP_HELP: "Touch a message: it is lost", "点一条消息，使它丢失";
}

// The verdicts.
strings! {
    VERDICT_STRINGS;
    VERDICTS: "Verdicts", "判定";
    CHECKED: "checked {count} times", "已检查 {count} 次";
    VERDICTS_HIDDEN: "The verdicts come with the answer.", "判定与答案一起公布。";
    HELD: "held", "成立";
    UPCOMING_VIOLATION_AT: "breaks at step {step}", "第 {step} 步被违反";
    VIOLATED_AT: "broken at step {step}", "已在第 {step} 步被违反";
    MET_AT: "met, step {step}", "第 {step} 步达成";
    PENDING: "due", "待达成";
    UNTRIED: "open", "未定";
    UNMET: "unmet", "未达成";
    GAVE_UP_AT: "given up at step {step}", "第 {step} 步放弃判定";
    SEEN_AT: "seen, step {step}", "第 {step} 步出现";
    NOT_YET: "not yet", "尚未出现";
    WHY: "Why?", "为什么？";
    WHY_PROGRESS: "Looking for causes: played again {count} times", "正在查找原因：已重放 {count} 次";
    WHY_STOP: "Stop", "停止";
    COMPARE_VARIANTS: "Compare with another variant", "与另一个变体对比";
    CHECK_COUNT: "There were {count} occasions to check this.", "共有 {count} 次可供检查。";
}

// Branches.
strings! {
    BRANCH_STRINGS;
    BRANCHES: "Branches", "分支";
    BRANCHES_NOTE: "Acting in the past forks the run; the old future stays here.", "在过去做出操作会让运行分叉，原来的未来保留在这里。";
    BRANCH_FORK_POINT: "forks after step {step}; {steps} steps, {end}", "第 {step} 步后分叉；共 {steps} 步，{end}";
    BRANCH_LENGTH: "{steps} steps, {end}", "共 {steps} 步，{end}";
    BRANCH_NAME: "Name of the branch", "分支名称";
    CURRENT_BRANCH: "on screen", "当前分支";
    SWITCH: "Show", "切换到";
    COMPARE: "Compare", "比较";
    DELETE: "Delete", "删除";
    BRANCH_LINK: "Link", "链接";
    COMPARED: "They differ after step {step}, at {time}; compared up to {until}", "在第 {step} 步后（{time}）分开；比较到 {until}";
    GO_TO_DIVERGENCE: "Go to where they begin to differ", "跳到分叉处";
    FIRST_DIFFERENCE: "first step that differs", "分开后的第一步";
    ARRIVED: "messages arrived", "送达消息数";
    LOST_COUNT: "messages lost", "丢失消息数";
    ANSWERED: "commands answered", "应答命令数";
}

// Run until.
strings! {
    RUN_UNTIL_STRINGS;
    RUN_UNTIL: "Run until", "运行至";
    ANYWHERE: "Anywhere", "任何位置";
    UNTIL_MESSAGE: "a message arrives or is lost", "消息送达或丢失";
    UNTIL_NOTE: "a note", "出现标注";
    UNTIL_DECISION: "a decision", "做出决定";
    UNTIL_VIOLATION: "a property breaks", "性质被违反";
    AT_A_NODE: "At one node", "某个节点";
    MESSAGE_TO_NODE: "a message to it", "发给它的消息";
    MESSAGE_FROM_NODE: "a message from it", "它发出的消息";
    STEP_AT_NODE: "any step of it", "它的任何一步";
    BACK_TO: "Back to: {what}", "回到：{what}";
    FORWARD_TO: "On to: {what}", "前往：{what}";
    RUN_BUTTON: "Run", "运行";
    CONDITION_HELP: "A field of a node, a time, a note, an event; several joined by “and”.", "节点字段、时间、标注或事件；多个条件用 and 连接。";
}

// Experiments.
strings! {
    EXPERIMENT_STRINGS;
    EXPERIMENTS: "Experiments", "测量实验";
    EXPERIMENT: "Experiment", "测量";
    TRIALS: "Trials per line", "每行试验次数";
    EXPERIMENT_SETTINGS: "Settings", "实验设置";
    METHOD: "What one trial does", "每次试验";
    SOURCE: "Source", "来源";
    MEASURE: "Measure", "开始测量";
    MEASURING: "Measuring", "正在测量";
    MEASURED: "{played} of {of} trials", "已完成 {played} / {of} 次试验";
    NUMBERS: "The numbers", "数值";
    NO_EXPERIMENTS: "Nothing is measured in this lab yet.", "本实验尚无测量项目。";
}

// The search for a counterexample.
strings! {
    SEARCH_STRINGS;
    SEARCH: "Search for a counterexample", "搜索反例";
    SEARCH_NOTE: "Tries every order of events, beginning {place}, shortest first, within these limits, so the first violation found is a shortest one. “any” means no limit. During a search no time passes.",
        "从{place}起，在下列界限内按广度优先尝试所有事件顺序，最先找到的反例就是最短的。any 表示不设限。搜索中时间静止。";
    SEARCH_CRASHES: "Crashes", "崩溃次数";
    SEARCH_DROPS: "Lost messages", "丢失消息数";
    SEARCH_DUPLICATES: "Duplicated messages", "重复消息数";
    SEARCH_PAUSES: "Freezes", "冻结次数";
    SEARCH_TIMERS: "Timers that fire", "定时器到期次数";
    SEARCH_COMMANDS: "Commands", "客户端命令数";
    SEARCH_DEPTH: "Choices on a path", "路径上的选择数";
    SEARCH_STATES: "Unique states", "不同状态数";
    SEARCH_MEMORY: "Memory, in MB", "内存，MB";
    SEARCH_WIDER: "Search again, with one more fault of each kind", "每种故障各增加一次，重新搜索";
    SEARCH_DISKS: "Disks", "磁盘";
    SEARCH_FROM: "Begin", "起点";
    FROM_STEP: "at step {step}", "第 {step} 步";
    FROM_VIOLATION: "shortly before the stored run breaks", "存档运行出错前不久";
    DISKS_IMMEDIATE: "durable at once", "立即落盘";
    DISKS_PENDING: "writes wait", "写入等待落盘";
    SEARCH_BEGIN: "Search", "开始搜索";
    SEARCH_STOP: "Stop", "停止";
    SEARCHING: "Searching", "正在搜索";
    SEARCH_PROGRESS: "{unique} unique states, {waiting} waiting, depth {depth}; {rate} states per second, {memory} MB",
        "{unique} 个不同状态，{waiting} 个待展开，深度 {depth}；每秒 {rate} 个状态，{memory} MB";
    SEARCH_PLAY: "Play it", "播放";
    NOT_CLAIMED: "not claimed", "未声称";
}

// The event log.
strings! {
    LOG_STRINGS;
    LOG: "Log", "日志";
    LOG_NODE_FILTER: "Show the log of", "日志范围";
    ALL_NODES: "all nodes", "全部节点";
    LOG_SEARCH: "Find in the log", "在日志中查找";
    LOG_EMPTY: "Nothing happened yet.", "尚未发生任何事。";
    LOG_KIND_FILTER: "Show in the log", "日志内容";
    ALL_KINDS: "everything", "全部事件";
    LOG_NOT_FOUND: "Nothing found in steps {first} to {last}, around the cursor. Move the cursor to search elsewhere.",
        "第 {first} 到 {last} 步（游标附近）中没有找到。移动游标可在别处查找。";
    LOG_NONE: "None of the {all} steps played so far.", "已播放的 {all} 步中没有。";
}

// The settings.
strings! {
    SETTING_STRINGS;
    ENABLE_RULE: "Follow this rule again", "恢复这条规则";
    NO_DISABLED_RULES: "none; open a rule in the list “Rules” to leave it out", "无；在“规则”列表中点开一条规则即可去掉它";
    SETTINGS_NOTE: "After a change, the run starts over with the same actions.", "修改后运行从头开始，已有操作保留。";
    NETWORK_AND_DISKS: "Network and disks", "网络与磁盘";
    RUN: "Run", "运行";
    SEED: "Seed", "种子";
    SEED_HELP: "All randomness in a run comes from the seed: the same seed gives the same run.", "运行中的一切随机都由它决定：种子相同，运行相同。";
    ANOTHER_SEED: "Another", "换一个";
    START_OVER: "Start over", "重新开始";
    START_OVER_HELP: "Keeps settings and seed, and removes all actions.", "设置和种子不变，清除全部操作。";
    UP_TO: "up to", "至";
    EXPECTED_NUMBER: "Expected a number from {min} to {max} {unit}.", "应为 {min} 到 {max} {unit} 之间的数。";
    EXPECTED_RANGE: "Expected two numbers from {min} to {max} {unit}, the lower one first.",
        "应为 {min} 到 {max} {unit} 之间的两个数，小的在前。";
    EXPECTED_SEED: "Expected a whole number.", "应为一个整数。";
    EXPECTED_PASSAGE: "Expected at most {most} words of at most {letters} letters. The command takes a whole file.",
        "最多 {most} 个词，每个词最多 {letters} 个字母；整个文件请用命令行。";
}

// Sharing.
strings! {
    SHARE_STRINGS;
    SHARE_NOTE: "The run is in the link itself; nothing is uploaded.", "整个运行都在链接里，不会上传任何内容。";
    LINK: "Link", "链接";
    LINK_HELP: "Opens this run at this step.", "打开后停在当前运行的这一步。";
    RUN_SPEC: "Text of the run", "运行文本";
    RUN_SPEC_HELP: "For a bug report, a test, or the command line.", "可用于缺陷报告、测试或命令行。";
    EMBED: "Embed in a web page", "嵌入网页";
    EMBED_HELP: "Paste it into the page of a course or a manual.", "粘贴到课程或文档的网页中。";
    COPY: "Copy", "复制";
    COPIED: "Copied", "已复制";
    COPY_MANUALLY: "The browser refuses to copy: the text is selected, press Ctrl C (⌘ C on a Mac).",
        "浏览器不允许复制：文本已选中，请按 Ctrl C（Mac 上按 ⌘ C）。";
}

// Keyboard shortcuts.
strings! {
    SHORTCUT_STRINGS;
    SHORTCUTS_NOTE: "Keys work wherever the focus is not in a field.", "只要焦点不在输入框里，快捷键都有效。";
}

/// A titled group of shortcuts, each with its keys and description.
pub(crate) type ShortcutGroup = (LocalizedText, &'static [(&'static [&'static str], LocalizedText)]);

/// The lab page's shortcuts, as listed in the help sheet.
pub(crate) const SHORTCUT_GROUPS: [ShortcutGroup; 4] = [
    (
        LocalizedText::new("Time", "时间"),
        &[
            (&["Space"], LocalizedText::new("play or pause", "播放或暂停")),
            (&["←", "→"], LocalizedText::new("one step back, one step forward", "后退一步，前进一步")),
            (
                &["Page ↑", "Page ↓"],
                LocalizedText::new("back and forward in the story", "故事的上一步，下一步"),
            ),
            (&["W"], LocalizedText::new("the large view, for a projector", "投影大屏")),
            (&["Home", "End"], LocalizedText::new("to the beginning, to the end", "跳到开头，跳到末尾")),
            (&["[", "]"], LocalizedText::new("slower, faster", "减速，加速")),
            (
                &[",", "."],
                LocalizedText::new(
                    "previous step, next step of the inspected node",
                    "检查中节点的上一步，下一步",
                ),
            ),
        ],
    ),
    crate::components::spacetime::KEYS,
    (
        LocalizedText::new("What is picked up", "选中的对象"),
        &[
            (&["N", "B"], LocalizedText::new("next node, previous node", "下一个节点，上一个节点")),
            (
                &["M", "⇧ M"],
                LocalizedText::new("next message on its way, previous one", "下一条途中的消息，上一条"),
            ),
            (&["A"], LocalizedText::new("what can be done to it", "可对它执行的操作")),
            (
                &["C"],
                LocalizedText::new(
                    "crash it or restart it; with no node, take the tool",
                    "使其崩溃或重启；未选节点时拿起工具",
                ),
            ),
            (
                &["P"],
                LocalizedText::new(
                    "freeze it or let it thaw; with no node, take the tool",
                    "使其冻结或解冻；未选节点时拿起工具",
                ),
            ),
            (&["⇧ ←↑→↓"], super::selection_card::MOVE_KEYS),
            (&["L", "⇧ L"], super::selection_card::RESET_POSITION_KEYS),
            (
                &["D"],
                LocalizedText::new(
                    "drop the message; with none, take the tool",
                    "丢弃消息；未选消息时拿起工具",
                ),
            ),
            (&["X"], LocalizedText::new("take the tool that cuts, or put it down", "拿起或放下切断工具")),
            (&["V"], LocalizedText::new("put the tool down", "放下工具")),
        ],
    ),
    (
        LocalizedText::new("The run", "运行"),
        &[
            (&["H"], LocalizedText::new("heal all cuts", "恢复全部链路")),
            (&["F"], LocalizedText::new("all faults", "全部故障")),
            (&["G"], LocalizedText::new("branches", "分支")),
            (&["R"], LocalizedText::new("run until …", "运行至……")),
            (&["S"], LocalizedText::new("search for a counterexample", "搜索反例")),
            (&["E"], LocalizedText::new("experiments", "测量实验")),
            (&["="], LocalizedText::new("compare with a second run", "与第二次运行对比")),
            (&["U"], LocalizedText::new("undo", "撤销")),
            (&["⇧ U"], LocalizedText::new("redo", "重做")),
            (&["?"], LocalizedText::new("this list", "显示本列表")),
            (&["Esc"], LocalizedText::new("close, or put down", "关闭，或放下选中的对象")),
        ],
    ),
];

/// Returns the label for a run spec action verb, or the verb itself if it is unknown.
pub(crate) fn verb_label(verb: &str, lang: Lang) -> String {
    let text = match verb {
        "crash" => LocalizedText::new("crashes", "崩溃"),
        "pause" => LocalizedText::new("freezes", "冻结"),
        "cut" => LocalizedText::new("cuts", "切断"),
        "drop" => LocalizedText::new("dropped messages", "丢弃的消息"),
        "hold" => LocalizedText::new("held messages", "扣住的消息"),
        "deliver" => LocalizedText::new("messages delivered by hand", "手动送达的消息"),
        "duplicate" => LocalizedText::new("duplicated messages", "复制的消息"),
        "wipe" => LocalizedText::new("disks lost", "丢失的磁盘"),
        "oneway" => LocalizedText::new("one-way cuts", "单向切断"),
        "clock" => LocalizedText::new("clocks set", "时钟调整"),
        "step" => LocalizedText::new("clock jumps", "时钟跳变"),
        "latency" => LocalizedText::new("latencies set", "延迟调整"),
        "processor" => LocalizedText::new("processors set", "处理器调整"),
        "disk" => LocalizedText::new("disks set", "磁盘调整"),
        "do" => LocalizedText::new("commands", "命令"),
        "join" => LocalizedText::new("new servers", "新服务器"),
        "fire" => LocalizedText::new("timers fired", "手动触发的定时器"),
        other => return other.to_owned(),
    };
    text.get(lang).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUPS: [&[(&str, LocalizedText)]; 18] = [
        COMMON,
        TOP_BAR,
        FILES,
        HOME,
        ABOUT_AND_COMMANDS,
        LESSON_STRINGS,
        INSPECTOR_STRINGS,
        FAULT_BAR,
        FAULT_SHEET,
        BRANCH_STRINGS,
        RUN_UNTIL_STRINGS,
        EXPERIMENT_STRINGS,
        SEARCH_STRINGS,
        VERDICT_STRINGS,
        LOG_STRINGS,
        SETTING_STRINGS,
        SHARE_STRINGS,
        SHORTCUT_STRINGS,
    ];

    /// Returns a template's placeholder names, sorted.
    fn placeholders(text: &str) -> Vec<&str> {
        let mut names: Vec<&str> =
            text.split('{').skip(1).filter_map(|part| part.split_once('}')).map(|(name, _)| name).collect();
        names.sort_unstable();
        names
    }

    #[test]
    fn translations_have_matching_placeholders() {
        for (name, text) in GROUPS.into_iter().flatten() {
            let (english, chinese) = (text.get(Lang::En), text.get(Lang::Zh));
            assert_eq!(placeholders(english), placeholders(chinese), "{name}");
            assert!(!english.trim().is_empty() && !chinese.trim().is_empty(), "{name}");
            assert!(
                !chinese.contains(", ") && !chinese.ends_with('.'),
                "{name}: Chinese text should use full-width punctuation"
            );
        }
    }

    #[test]
    fn known_verbs_are_translated() {
        for verb in ["crash", "cut", "drop", "clock"] {
            assert_ne!(verb_label(verb, Lang::En), verb_label(verb, Lang::Zh));
        }
        assert_eq!(verb_label("unheard-of", Lang::En), "unheard-of");
    }
}
