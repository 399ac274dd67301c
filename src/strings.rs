//! Localised strings, generated from the catalogues in `locales/`.

use faultscope_framework::lab::i18n::Lang;

include!(concat!(env!("OUT_DIR"), "/strings.rs"));

/// Returns the label for a run spec action verb, or the verb itself if it is unknown.
pub(crate) fn verb_label(verb: &str, lang: Lang) -> String {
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
