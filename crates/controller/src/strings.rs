//! Localised strings, generated from the catalogues in `locales/`.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Breakpoint;
use faultscope_lab::i18n::{Lang, Wording};

include!(concat!(env!("OUT_DIR"), "/strings.rs"));

/// Returns the label for a run spec action verb, or the verb itself if it is unknown.
pub fn verb_label(verb: &str, lang: Lang) -> String {
    let text = match verb {
        "crash" => BUDGET_CRASH,
        "pause" => BUDGET_PAUSE,
        "cut" => BUDGET_CUT,
        "drop" => BUDGET_DROP,
        "hold" => BUDGET_HOLD,
        "deliver" => BUDGET_DELIVER,
        "duplicate" => BUDGET_DUPLICATE,
        "wipe" => BUDGET_WIPE,
        "oneway" => BUDGET_ONE_WAY,
        "clock" => BUDGET_CLOCK,
        "step" => BUDGET_CLOCK_STEP,
        "latency" => BUDGET_LATENCY,
        "processor" => BUDGET_PROCESSOR,
        "disk" => BUDGET_DISK,
        "do" => BUDGET_COMMAND,
        "join" => BUDGET_JOIN,
        "fire" => BUDGET_FIRE,
        other => return other.to_owned(),
    };
    text.get(lang).to_owned()
}

/// Returns the localised name of a run-to target.
pub fn stop_label(stop: Breakpoint, wording: Wording<'_>) -> String {
    use faultscope_lab::i18n::LocalizedText;

    let lang = wording.lang;
    let with_node = |text: LocalizedText, node: NodeId| text.fill_display(wording, &[("node", &node)]);
    match stop {
        Breakpoint::Message => MESSAGE_STOP.get(lang).to_owned(),
        Breakpoint::Note | Breakpoint::Foreground => NOTE_STOP.get(lang).to_owned(),
        Breakpoint::Decision => DECISION_STOP.get(lang).to_owned(),
        Breakpoint::Violation => VIOLATION_STOP.get(lang).to_owned(),
        Breakpoint::Rule(_) => RULE_STOP.get(lang).to_owned(),
        Breakpoint::MessageTo(node) => with_node(MESSAGE_TO_STOP, node),
        Breakpoint::MessageFrom(node) => with_node(MESSAGE_FROM_STOP, node),
        Breakpoint::StepAt(node) => with_node(STEP_AT_STOP, node),
    }
}

/// The strings that the page uses too. The others stay private, so that the compiler reports unused ones.
pub mod shared {
    use faultscope_lab::i18n::LocalizedText;

    macro_rules! share {
        ($($name:ident),*) => { $(#[doc = "A string of this crate's catalogues."] pub const $name: LocalizedText = super::$name;)* };
    }

    share!(
        CRASH,
        DECISION_STOP,
        DISKS_IMMEDIATE,
        DISKS_PENDING,
        DROP,
        EMPTY,
        EXPECTED_SEED,
        GAVE_UP_AT,
        HEAL,
        HELD,
        LESSON,
        LIST_SEPARATOR,
        MEASURE_AGAIN,
        MESSAGE_STOP,
        MET_AT,
        NOTE_STOP,
        NOT_APPLICABLE,
        NOT_YET,
        PAUSE_NODE,
        PENDING,
        SEARCH,
        SEED,
        SEEN_AT,
        SHOW_EVERYTHING,
        TRIALS,
        VIOLATED_AT,
        VIOLATION_STOP
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_verbs_are_translated() {
        for verb in ["crash", "cut", "drop", "clock"] {
            assert_ne!(verb_label(verb, Lang::En), verb_label(verb, Lang::Zh));
        }
        assert_eq!(verb_label("unheard-of", Lang::En), "unheard-of");
    }
}
