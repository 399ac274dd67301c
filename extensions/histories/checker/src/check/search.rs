//! A resumable depth-first search for a linearization of one key.
//!
//! The basis is just-in-time linearization with memoisation (Lowe 2017, after Wing and Gong 1993): the search is
//! positioned at the completion of the earliest operation not yet ordered, the *due* operation, and orders other
//! pending ones only before it. These rules remove choices without losing a linearization:
//!
//! - A pending read is ordered as soon as the state matches.
//! - A write or append that is pending when another write is ordered becomes *optional*, because it can be
//!   placed just before that write, where nothing observes it.
//! - An operation is ordered before it is due only if something could observe the result.
//! - A write whose remaining observers are all pending reads is ordered, with them, before the next write.
//! - A value that is written only once is kept until its last observer has been invoked.
//! - Of equal operations, the one that completes first is used first. Equal indeterminate operations form a
//!   *class*, of which only the number used matters, and only if the search ran out of them.
//!
//! A wrong choice may surface many completions later. A search that stalls therefore backjumps and continues
//! with another order of moves, keeping its memo table.

use super::TURN;
use super::memo::{Memo, class_bit, pack};
use super::register::{Kind, NEVER, Op, Register, State};

/// The progress of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Running,
    /// A linearization exists.
    Ordered,
    /// No linearization exists.
    Refuted,
}

/// A choice of what to order next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Move {
    /// Leaves out the due operation, which is optional.
    Skip,
    /// Orders the successful operation with this index.
    Definite(u32),
    /// Orders one operation of the class with this index.
    Indeterminate(u32),
}

/// A class of equal indeterminate operations, which are interchangeable.
struct IndeterminateOpGroup {
    /// The operation that was invoked first.
    op: Op,
    invocations: Vec<u32>,
}

/// A summary of a history's uses of one state.
#[derive(Clone, Copy, Default)]
struct StateUsage {
    /// The last completion of an observer of this state or, with appends, of an extension of it.
    observed_until: u32,
    /// The last completion of a cas from this state, or of any mismatch.
    swapped_until: u32,
    /// The last invocation of a successful observer.
    last_observer_invoked: u32,
    /// The number of operations that produce it, plus one if it is the initial state.
    producers: u32,
}

/// Scratch data about one state. Each field is stamped with an expansion number and is valid only during that
/// expansion, so it never needs clearing.
#[derive(Clone, Copy, Default)]
struct StateScratch {
    /// The last expansion in which a pending operation observes the state, possibly after some indeterminate cas
    /// operations.
    wanted: u64,
    /// The stamp and index of the pending write, and of the pending cas, that produces the state and completes
    /// first.
    earliest: [(u64, u32); 2],
}

/// A configuration on the search path.
#[derive(Clone, Copy)]
struct Frame {
    /// The index of the due operation in `Search::completions`.
    position: u32,
    state: State,
    /// Pending writes and appends with a lower index are optional.
    optional_below: u32,
    /// Whether the state was produced early and nothing has observed it, so that overwriting it is pointless.
    is_unobserved: bool,
    /// The move that led here.
    reached_by: Move,
    /// The index of this frame's first untried move in `Search::moves`.
    moves_start: usize,
    /// The length of `Search::trail` when this frame was pushed.
    trail_len: usize,
    /// The bit set of classes that were used up in this frame or a deeper one.
    exhausted: u64,
}

/// A resumable search for a linearization of one key's operations.
pub(super) struct Search {
    /// The successful operations, in order of invocation.
    ops: Vec<Op>,
    /// For each completion in order, the operation's index and the number of operations invoked before it.
    completions: Vec<(u32, u32)>,
    /// Each operation's slot, which no concurrent operation shares, and the slot's previous occupant.
    slots: Vec<(u32, u32)>,
    classes: Vec<IndeterminateOpGroup>,
    usage: Vec<StateUsage>,
    /// The number of operations that have entered `op_by_slot`.
    invoked: u32,
    op_by_slot: Vec<u32>,
    /// The number of operations of each class that the current path uses.
    used: Vec<u32>,
    /// The class of each indeterminate operation on the current path, in order, for undoing `used`.
    trail: Vec<u32>,
    frames: Vec<Frame>,
    /// Each frame's memo key: its position and state, then the bit set of slots that await ordering.
    keys: Vec<u64>,
    key_words: usize,
    /// Each frame's untried moves with their priorities, the best last.
    moves: Vec<(u64, Move)>,
    memo: Memo,
    marks: Vec<StateScratch>,
    expansions: u64,
    /// The last expansion that had a pending mismatch, in which every state counts as wanted.
    all_wanted: u64,
    /// The operations that await ordering in the newest configuration.
    pending: Vec<u32>,
    /// The value of `expansions` when the search last reached a new position or backjumped.
    stalled_since: u64,
    /// The number of backjumps since the search last advanced.
    backjumps: u32,
    /// The selector of the move-ordering heuristic, incremented by each backjump.
    strategy: u32,
    work: u64,
    status: Status,
    /// The highest position reached. The prefix with this many completions is linearizable.
    pub reached: u32,
    /// The completion of an operation that observes a value that was never written or certainly overwritten.
    pub stale_completion: Option<u32>,
}

impl Search {
    /// Prepares to search for an order of `all`, which are in order of invocation.
    pub(super) fn new(register: &Register<'_>, all: Vec<Op>) -> Self {
        let usage = usage(register, &all);
        let (ops, indeterminate): (Vec<Op>, Vec<Op>) = all.iter().partition(|op| op.completed != NEVER);
        let mut order: Vec<u64> = (0..).zip(&ops).map(|(index, op)| pack(op.completed, index)).collect();
        order.sort_unstable();
        let (mut slots, mut last_occupants, mut free) = (Vec::new(), Vec::new(), Vec::new());
        let mut completions = Vec::with_capacity(ops.len());
        for index in order.into_iter().map(|packed| packed as u32) {
            while ops.get(slots.len()).is_some_and(|op| op.invoked < ops[index as usize].completed) {
                let slot = free.pop().unwrap_or_else(|| {
                    last_occupants.push(0);
                    last_occupants.len() as u32 - 1
                });
                let previous = std::mem::replace(&mut last_occupants[slot as usize], slots.len() as u32);
                slots.push((slot, previous));
            }
            free.push(slots[index as usize].0);
            completions.push((index, slots.len() as u32));
        }
        let classes = classes(indeterminate, &usage);
        let key_words = 1 + last_occupants.len().div_ceil(64);
        let mut search = Self {
            stale_completion: first_stale_completion(register, &all, &ops, &completions),
            work: (all.len() * 16 + usage.len()) as u64,
            marks: vec![StateScratch::default(); usage.len()],
            used: vec![0; classes.len()],
            ops,
            completions,
            slots,
            classes,
            usage,
            invoked: 0,
            op_by_slot: last_occupants,
            trail: Vec::new(),
            frames: Vec::new(),
            keys: vec![0; key_words],
            key_words,
            moves: Vec::new(),
            memo: Memo::new(key_words),
            expansions: 0,
            all_wanted: 0,
            pending: Vec::new(),
            stalled_since: 0,
            backjumps: 0,
            strategy: 0,
            status: Status::Running,
            reached: 0,
        };
        if search.stale_completion.is_some() {
            search.status = Status::Refuted;
        } else {
            let root = Frame {
                position: 0,
                state: register.initial,
                optional_below: 0,
                is_unobserved: false,
                reached_by: Move::Skip,
                moves_start: 0,
                trail_len: 0,
                exhausted: 0,
            };
            search.enter(register, root);
        }
        search
    }

    /// Searches for about `TURN` units of work and adds the amount done to `work`.
    pub(super) fn run(&mut self, register: &Register<'_>, work: &mut u64, max_memo_words: usize) -> Status {
        self.memo.limit(max_memo_words);
        let limit = self.work + TURN;
        while self.status == Status::Running && self.work < limit {
            self.backjump_if_stalled(register);
            let Some(&frame) = self.frames.last() else {
                self.status = Status::Refuted;
                break;
            };
            self.restore(&frame);
            match if self.moves.len() > frame.moves_start { self.moves.pop() } else { None } {
                Some((_, next)) => self.make_move(register, frame, next),
                None => self.backtrack(&frame),
            }
        }
        *work += std::mem::take(&mut self.work);
        self.status
    }

    /// Returns the linearization found, without reads and unobserved operations. Each operation is paired with
    /// the completion just before which it takes effect.
    pub(super) fn linearization(&self) -> impl Iterator<Item = (&Op, u32)> {
        self.frames.windows(2).filter_map(|pair| {
            Some((self.op_of(pair[1].reached_by)?, self.ops[self.due(&pair[0]) as usize].completed))
        })
    }

    fn op_of(&self, choice: Move) -> Option<&Op> {
        match choice {
            Move::Skip => None,
            Move::Definite(index) => Some(&self.ops[index as usize]),
            Move::Indeterminate(class) => Some(&self.classes[class as usize].op),
        }
    }

    fn due(&self, frame: &Frame) -> u32 {
        self.completions[frame.position as usize].0
    }

    /// Undoes the changes that deeper frames made to the slots and the classes.
    fn restore(&mut self, frame: &Frame) {
        while self.invoked > self.completions[frame.position as usize].1 {
            self.invoked -= 1;
            let (slot, previous) = self.slots[self.invoked as usize];
            self.op_by_slot[slot as usize] = previous;
        }
        for class in self.trail.drain(frame.trail_len..) {
            self.used[class as usize] -= 1;
        }
    }

    /// Returns the word of the newest key that holds an operation's slot, and the slot's bit.
    fn slot_bit(&mut self, index: u32) -> (&mut u64, u64) {
        let slot = self.slots[index as usize].0 as usize;
        let word = self.keys.len() - self.key_words + 1 + slot / 64;
        (&mut self.keys[word], 1 << (slot % 64))
    }

    /// Marks an operation as ordered, and returns whether it was pending.
    fn take(&mut self, index: u32) -> bool {
        let (word, bit) = self.slot_bit(index);
        let was_pending = *word & bit != 0;
        *word &= !bit;
        was_pending
    }

    fn list_pending(&mut self) {
        self.pending.clear();
        for (number, &word) in self.keys[self.keys.len() - self.key_words + 1..].iter().enumerate() {
            let mut word = word;
            while word != 0 {
                self.pending.push(self.op_by_slot[number * 64 + word.trailing_zeros() as usize]);
                word &= word - 1;
            }
        }
        self.work += (4 + self.key_words + self.pending.len()) as u64;
    }

    /// Orders the pending reads of a state, and returns whether there were any.
    fn take_reads(&mut self, state: State) -> bool {
        let mut has_read = false;
        for position in 0..self.pending.len() {
            let index = self.pending[position];
            if self.ops[index as usize].reads(state) {
                has_read |= self.take(index);
            }
        }
        self.work += self.pending.len() as u64 / 2;
        has_read
    }

    /// Returns whether nothing but pending reads can still observe a state, in a key without appends.
    fn has_only_pending_reads(&self, state: State, now: u32) -> bool {
        let usage = &self.usage[state as usize];
        usage.last_observer_invoked < now && usage.swapped_until < now
    }

    fn make_move(&mut self, register: &Register<'_>, parent: Frame, choice: Move) {
        self.keys.extend_from_within(self.keys.len() - self.key_words..);
        let due = self.due(&parent);
        let mut frame = Frame { reached_by: choice, is_unobserved: false, exhausted: 0, ..parent };
        match choice {
            Move::Skip => drop(self.take(due)),
            Move::Definite(index) => drop(self.take(index)),
            Move::Indeterminate(class) => {
                self.used[class as usize] += 1;
                self.trail.push(class);
            }
        }
        if let Some(&op) = self.op_of(choice) {
            self.list_pending();
            frame.state = register.apply(parent.state, &op);
            let is_read = self.take_reads(frame.state);
            let needs_observer = op.kind == Kind::Write || (op.kind == Kind::Cas && op.completed == NEVER);
            frame.is_unobserved = needs_observer && !is_read && choice != Move::Definite(due);
            if op.kind == Kind::Write {
                frame.optional_below = self.invoked;
                if !register.has_appends() {
                    self.take_finished_writes(self.ops[due as usize].completed);
                }
            }
        }
        self.enter(register, frame);
    }

    /// Orders each pending write that only pending reads can observe, and those reads.
    fn take_finished_writes(&mut self, now: u32) {
        for position in 0..self.pending.len() {
            let index = self.pending[position];
            let op = self.ops[index as usize];
            if op.kind == Kind::Write && self.has_only_pending_reads(op.to, now) {
                self.take(index);
                if self.usage[op.to as usize].observed_until >= now {
                    self.take_reads(op.to);
                }
            }
        }
    }

    /// Moves on to the next due operation, and pushes the configuration unless it is known to fail. Its memo key
    /// must be the last one in `keys`.
    fn enter(&mut self, register: &Register<'_>, mut frame: Frame) {
        loop {
            let Some(&(due, invoked)) = self.completions.get(frame.position as usize) else {
                self.frames.push(frame);
                self.status = Status::Ordered;
                return;
            };
            while self.invoked < invoked {
                let (index, op) = (self.invoked, self.ops[self.invoked as usize]);
                self.op_by_slot[self.slots[index as usize].0 as usize] = index;
                self.invoked += 1;
                if op.reads(frame.state) {
                    frame.is_unobserved = false;
                } else {
                    let (word, bit) = self.slot_bit(index);
                    *word |= bit;
                }
            }
            self.work += 2;
            let (word, bit) = self.slot_bit(due);
            if *word & bit != 0 {
                break;
            }
            frame.position += 1;
            frame.is_unobserved = false;
        }
        if frame.position > self.reached {
            self.reached = frame.position;
            self.backjumps = 0;
            self.stalled_since = self.expansions;
        }
        self.list_pending();
        // Normalise `optional_below` to its highest equivalent value, so that equivalent configurations match in
        // the memo table.
        let is_required =
            |index: &u32| *index >= frame.optional_below && self.ops[*index as usize].is_blind();
        frame.optional_below = self.pending.iter().copied().filter(is_required).min().unwrap_or(self.invoked);
        let key_start = self.keys.len() - self.key_words;
        self.keys[key_start] = pack(frame.position, frame.state);
        let failure =
            self.memo.find(&self.keys[key_start..], frame.optional_below, &self.used, &mut self.work);
        if let Some(exhausted) = failure {
            self.keys.truncate(key_start);
            if let Some(parent) = self.frames.last_mut() {
                parent.exhausted |= exhausted;
            }
            return;
        }
        frame.moves_start = self.moves.len();
        frame.trail_len = self.trail.len();
        self.expand(register, frame);
    }

    /// Records that every move from the top frame has failed, and pops it.
    fn backtrack(&mut self, frame: &Frame) {
        let key_start = self.keys.len() - self.key_words;
        // The moves from an unobserved state depend on the path to it, so its failure cannot be memoised.
        if !frame.is_unobserved {
            let mut used = Vec::new();
            if frame.exhausted != 0 {
                let counts = (0..).zip(self.used.iter().copied());
                used.extend(
                    counts.filter(|&(class, count)| count > 0 && frame.exhausted & class_bit(class) != 0),
                );
                self.work += self.used.len() as u64;
            }
            self.memo.insert(&self.keys[key_start..], frame.optional_below, &used);
        }
        self.work += 8;
        self.keys.truncate(key_start);
        self.frames.pop();
        if let Some(parent) = self.frames.last_mut() {
            parent.exhausted |= frame.exhausted;
        }
    }

    /// Abandons the last part of the path if the search has not advanced for a while. The distance follows the
    /// ruler sequence (as in Luby et al. 1993), and the stall limit grows, so that the search remains complete.
    fn backjump_if_stalled(&mut self, register: &Register<'_>) {
        let distance = (self.op_by_slot.len() as u64) << (self.backjumps + 1).trailing_zeros();
        let stall_limit = (64 + 4 * distance) * u64::from(1 + self.backjumps / 8);
        if self.expansions - self.stalled_since < stall_limit {
            return;
        }
        self.backjumps += 1;
        self.stalled_since = self.expansions;
        self.strategy = self.strategy.wrapping_add(1);
        let target = u64::from(self.reached).saturating_sub(distance / 2);
        let depth = self.frames.partition_point(|frame| u64::from(frame.position) < target);
        let Some(&frame) = self.frames.get(depth) else { return };
        self.restore(&frame);
        self.frames.truncate(depth);
        self.keys.truncate((depth + 1) * self.key_words);
        self.moves.truncate(frame.moves_start);
        self.list_pending();
        self.expand(register, frame);
    }

    /// Pushes a frame and its moves. `pending` must list its operations.
    fn expand(&mut self, register: &Register<'_>, mut frame: Frame) {
        self.expansions += 1;
        let due = self.ops[self.due(&frame) as usize];
        let (now, has_appends) = (due.completed, register.has_appends());
        let is_sole_producer = |state: State| !has_appends && self.usage[state as usize].producers == 1;
        let is_optional = due.is_blind() && self.due(&frame) < frame.optional_below;
        let is_needed = is_sole_producer(due.to) && self.usage[due.to as usize].last_observer_invoked > 0;
        let is_useless = due.kind == Kind::Write && self.usage[due.to as usize].observed_until < now;
        let must_keep_state =
            is_sole_producer(frame.state) && self.usage[frame.state as usize].last_observer_invoked > now;
        if !(must_keep_state || (is_optional && is_useless)) {
            self.mark_states(&frame, now);
            self.add_definite_moves(register, &frame, &due);
            frame.exhausted |= self.add_indeterminate_moves(register, &frame, &due);
        }
        if is_optional && !is_needed && !frame.is_unobserved {
            self.add_move(register, &frame, Move::Skip, &due);
        }
        self.moves[frame.moves_start..].sort_unstable_by(|one, other| other.cmp(one));
        self.frames.push(frame);
    }

    fn mark_states(&mut self, frame: &Frame, now: u32) {
        let stamp = self.expansions;
        for &index in &self.pending {
            let op = &self.ops[index as usize];
            if op.observes() {
                self.marks[op.from as usize].wanted = stamp;
            } else if op.kind == Kind::Mismatch {
                self.all_wanted = stamp;
            }
            if op.kind == Kind::Write || (op.kind == Kind::Cas && op.from == frame.state) {
                let earliest = &mut self.marks[op.to as usize].earliest[usize::from(op.kind == Kind::Cas)];
                if earliest.0 != stamp || op.completed < self.ops[earliest.1 as usize].completed {
                    *earliest = (stamp, index);
                }
            }
        }
        let mut has_changed = true;
        while std::mem::take(&mut has_changed) {
            for IndeterminateOpGroup { op, .. } in
                self.classes.iter().take_while(|class| class.op.invoked < now)
            {
                self.work += 1;
                if op.kind == Kind::Cas && self.marks[op.to as usize].wanted == stamp {
                    has_changed |=
                        std::mem::replace(&mut self.marks[op.from as usize].wanted, stamp) != stamp;
                }
            }
        }
    }

    /// Returns whether `op` is applicable and worth ordering before it is due.
    fn is_useful(&self, register: &Register<'_>, frame: &Frame, op: &Op, due: &Op) -> bool {
        match op.kind {
            Kind::Read | Kind::Mismatch => false,
            Kind::Cas if op.from != frame.state => false,
            Kind::Cas if op.completed != NEVER => true,
            Kind::Write if frame.is_unobserved => false,
            _ if register.has_appends() => {
                self.usage[register.apply(frame.state, op) as usize].observed_until >= due.completed
            }
            _ => self.marks[op.to as usize].wanted.max(self.all_wanted) == self.expansions,
        }
    }

    /// Returns the pending successful operation that equals `op` and completes first.
    fn earliest_equal(&self, op: &Op) -> Option<u32> {
        if op.kind == Kind::Append {
            return None;
        }
        let (stamp, index) = self.marks[op.to as usize].earliest[usize::from(op.kind == Kind::Cas)];
        (stamp == self.expansions).then_some(index)
    }

    fn add_definite_moves(&mut self, register: &Register<'_>, frame: &Frame, due: &Op) {
        self.work += 2 * self.pending.len() as u64;
        for position in 0..self.pending.len() {
            let index = self.pending[position];
            let op = &self.ops[index as usize];
            let is_move = match op.kind {
                Kind::Write if op.completed == due.completed => !frame.is_unobserved,
                Kind::Append if op.completed == due.completed => true,
                // `take_finished_writes` orders this write together with any other, so it needs no move of its
                // own.
                Kind::Write
                    if !register.has_appends()
                        && self.has_only_pending_reads(op.to, due.completed)
                        && !(due.observes() && due.from == op.to) =>
                {
                    false
                }
                _ => {
                    self.is_useful(register, frame, op, due)
                        && self.earliest_equal(op).is_none_or(|earliest| earliest == index)
                }
            };
            if is_move {
                self.add_move(register, frame, Move::Definite(index), due);
            }
        }
    }

    /// Adds a move for each useful class of indeterminate operations. Returns the bit set of those that are used
    /// up.
    fn add_indeterminate_moves(&mut self, register: &Register<'_>, frame: &Frame, due: &Op) -> u64 {
        let mut exhausted = 0;
        for number in 0..self.classes.partition_point(|class| class.op.invoked < due.completed) {
            self.work += 1;
            let IndeterminateOpGroup { op, invocations } = &self.classes[number];
            if !self.is_useful(register, frame, op, due)
                || self.earliest_equal(op).is_some()
                || (op.kind == Kind::Cas && self.closes_cycle(frame, op.to))
            {
                continue;
            }
            if invocations.get(self.used[number] as usize).is_some_and(|&invoked| invoked < due.completed) {
                self.add_move(register, frame, Move::Indeterminate(number as u32), due);
            } else {
                exhausted |= class_bit(number as u32);
            }
        }
        exhausted
    }

    /// Returns whether a chain of unobserved indeterminate cas operations would return to one of its states.
    fn closes_cycle(&self, frame: &Frame, state: State) -> bool {
        let mut child = frame;
        for parent in self.frames.iter().rev() {
            if !child.is_unobserved || self.op_of(child.reached_by).is_none_or(|op| op.kind != Kind::Cas) {
                break;
            }
            if parent.state == state {
                return true;
            }
            child = parent;
        }
        false
    }

    /// Adds a move with its priority under the current strategy. Lower values are tried first.
    fn add_move(&mut self, register: &Register<'_>, frame: &Frame, choice: Move, due: &Op) {
        let op = self.op_of(choice).unwrap_or(due);
        let result = if choice == Move::Skip { frame.state } else { register.apply(frame.state, op) };
        let is_due = op.completed == due.completed;
        let is_direct = is_due || due.reads(result) || (due.observes() && due.from == result);
        let is_wanted = self.marks[result as usize].wanted == self.expansions;
        let priority = if register.has_appends() && self.usage[result as usize].observed_until < due.completed
        {
            pack(5, u32::from(choice != Move::Skip))
        } else if op.completed == NEVER {
            pack(if is_direct { 3 } else { 4 }, op.invoked)
        } else {
            let tier = |is_first: bool| if is_first { 1 } else { 2 };
            // Of ordering the due operation and leaving it out, prefer the one that serves a pending observer.
            let tie_break = u32::from(is_due && (choice == Move::Skip) == (is_wanted && result == due.to));
            match self.strategy % 4 {
                0 if op.kind == Kind::Cas && !is_due => pack(0, op.completed),
                0 | 1 => pack(tier(is_direct), op.completed.saturating_add(tie_break)),
                2 => pack(1, op.invoked.saturating_add(tie_break)),
                _ => {
                    let seed = pack(self.strategy, op.invoked ^ tie_break << 31);
                    let jitter = (seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as u32;
                    pack(1, op.invoked + jitter % (op.completed - op.invoked))
                }
            }
        };
        self.work += 4;
        self.moves.push((priority, choice));
    }
}

fn usage(register: &Register<'_>, ops: &[Op]) -> Vec<StateUsage> {
    let mismatches = ops.iter().filter(|op| op.kind == Kind::Mismatch && op.completed != NEVER);
    let until = mismatches.map(|op| op.completed).max().unwrap_or(0);
    let mut usage = vec![
        StateUsage { observed_until: until, swapped_until: until, ..StateUsage::default() };
        register.state_count()
    ];
    usage[register.initial as usize].producers = 1;
    for op in ops {
        if matches!(op.kind, Kind::Write | Kind::Cas) {
            usage[op.to as usize].producers += 1;
        }
        let observed = &mut usage[op.from as usize];
        if op.kind == Kind::Cas {
            observed.swapped_until = observed.swapped_until.max(op.completed);
        }
        if op.kind == Kind::Cas || (op.kind == Kind::Read && op.completed != NEVER) {
            observed.observed_until = observed.observed_until.max(op.completed);
        }
        if op.observes() && op.completed != NEVER {
            observed.last_observer_invoked = op.invoked;
        }
    }
    // Propagate observations from each string to its prefixes. The first two trie nodes have no parent.
    for (state, node) in register.trie.iter().enumerate().skip(2).rev() {
        let until = usage[state].observed_until;
        let parent = &mut usage[node.parent as usize];
        parent.observed_until = parent.observed_until.max(until);
    }
    usage
}

/// Groups the indeterminate operations that something could observe, in order of their first invocation.
fn classes(indeterminate: Vec<Op>, usage: &[StateUsage]) -> Vec<IndeterminateOpGroup> {
    let mut numbers = std::collections::BTreeMap::new();
    let mut classes: Vec<IndeterminateOpGroup> = Vec::new();
    for op in indeterminate {
        if op.is_read_only() || (op.kind != Kind::Append && usage[op.to as usize].observed_until < op.invoked)
        {
            continue;
        }
        let number = *numbers.entry((op.kind, op.from, op.to)).or_insert(classes.len());
        if number == classes.len() {
            classes.push(IndeterminateOpGroup { op, invocations: Vec::new() });
        }
        classes[number].invocations.push(op.invoked);
    }
    classes
}

/// Returns the completion (its position in real-time order) of the first operation that observes a stale value:
/// one whose every write was overwritten before the operation began. Runs in linear time. Returns `None` if the
/// history contains appends.
fn first_stale_completion(
    register: &Register<'_>,
    all: &[Op],
    definite: &[Op],
    completions: &[(u32, u32)],
) -> Option<u32> {
    if register.has_appends() {
        return None;
    }
    // For each state, one more than the last completion among the producers invoked so far.
    let mut produced_until = vec![0; register.state_count()];
    produced_until[register.initial as usize] = 1;
    // The last invocation of a completed operation, the state after it, and the same for any other state.
    let (mut latest, mut latest_state, mut latest_other) = (0, register.initial, 0);
    let mut overwritten_at = Vec::with_capacity(definite.len());
    let mut uninvoked = all.iter().peekable();
    for &(index, _) in completions {
        let op = &definite[index as usize];
        while let Some(next) = uninvoked.next_if(|next| next.invoked < op.completed) {
            if next.completed != NEVER {
                overwritten_at.push(if next.from == latest_state { latest_other } else { latest });
            }
            if !next.is_read_only() {
                let until = &mut produced_until[next.to as usize];
                *until = next.completed.saturating_add(1).max(*until);
            }
        }
        if op.observes() && produced_until[op.from as usize] <= overwritten_at[index as usize] {
            return Some(op.completed);
        }
        if op.kind == Kind::Mismatch {
            continue;
        }
        if op.to == latest_state {
            latest = latest.max(op.invoked);
        } else if op.invoked > latest {
            latest_other = latest;
            latest = op.invoked;
            latest_state = op.to;
        } else {
            latest_other = latest_other.max(op.invoked);
        }
    }
    None
}
