//! Interactive lesson text. Hovering a node name or glossary term highlights it in both diagrams and the log,
//! and shows a term's definition.

use faultscope_controller::highlight::Highlight;
use faultscope_controller::view::panels::annotated_text::{TextSegment, split_affixes, split_segments};

use crate::prelude::*;

/// The maximum number of nodes whose role names are recognised in the text.
const MAX_NAMED_NODES: usize = 24;

/// Properties of [`AnnotatedText`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct AnnotatedTextProps {
    pub text: AttrValue,
    /// The run that the text describes.
    pub handle: SessionHandle,
    pub lang: Lang,
    /// Receives highlight intents.
    pub on_intent: Callback<Intent>,
}

/// A paragraph with interactive node names and terms.
#[component]
pub(super) fn AnnotatedText(props: &AnnotatedTextProps) -> Html {
    // The glossary index of the term whose definition is shown.
    let explained = use_state_eq(|| None::<usize>);
    {
        let explained = explained.clone();
        use_effect_with(props.text.clone(), move |_| explained.set(None));
    }
    let session = props.handle.read();
    let terms = session.lab().terms;
    let is_node = |node: NodeId| session.world().node(node).is_some();
    let on_hover = |highlight: Highlight, term: Option<usize>| {
        callback!([on_intent = props.on_intent.clone(), explained], move |()| {
            on_intent.emit(Intent::Highlight(highlight));
            if term.is_some() {
                explained.set(term);
            }
        })
    };
    let clear_highlight = props.on_intent.reform(|()| Intent::Highlight(Highlight::Nothing));
    let term_button = |word: &str, class: &'static str, highlight: Highlight, term: Option<usize>| {
        let on_hover = on_hover(highlight, term);
        // React to movement, not entry, so that a name appearing under a resting pointer is not highlighted.
        html! {
            <button type="button" {class} onclick={on_hover.reform(|_: MouseEvent| ())} onfocus={on_hover.reform(|_: FocusEvent| ())}
                onmousemove={on_hover.reform(|_: MouseEvent| ())} onmouseleave={clear_highlight.reform(|_: MouseEvent| ())}
                onblur={clear_highlight.reform(|_: FocusEvent| ())}>{ word.to_owned() }</button>
        }
    };
    let nodes = session.world().nodes().take(MAX_NAMED_NODES);
    let names: Vec<(NodeId, String)> =
        nodes.map(|node| (node.id, session.node_name(node.id, props.lang))).collect();
    let segments = split_segments(&props.text, terms, &names, is_node);
    let text_at = |index: usize| match segments.get(index) {
        Some(TextSegment::Plain(text)) => split_affixes(text),
        _ => ["", "", ""],
    };
    let segment = |(index, segment): (usize, &TextSegment<'_>)| {
        let button = match *segment {
            TextSegment::Plain(text) => {
                let [before, _, after] = split_affixes(text);
                let from = if index == 0 { 0 } else { before.len() };
                let until = text.len() - if index + 1 == segments.len() { 0 } else { after.len() };
                return html! { { text[from..until].to_owned() } };
            }
            TextSegment::Node(node, word) => term_button(word, "reference", Highlight::Node(node), None),
            TextSegment::Term(index, word) => {
                let highlight =
                    terms.get(index).and_then(|term| term.sign).map_or(Highlight::Nothing, Highlight::Symbol);
                term_button(word, "reference term", highlight, Some(index))
            }
        };
        // Keep punctuation with the button, or the browser could start a line with a comma.
        let before = index.checked_sub(1).map_or("", |index| text_at(index)[2]);
        html! { <span>{ before.to_owned() }{ button }{ text_at(index + 1)[0].to_owned() }</span> }
    };
    html! {
        <>
            <p class="narration">{ for segments.iter().enumerate().map(segment) }</p>
            if let Some(term) = explained.and_then(|index| terms.get(index)) {
                <p class="definition" role="status">{ term.sentence.get(props.lang) }</p>
            }
        </>
    }
}
