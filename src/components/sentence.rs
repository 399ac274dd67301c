//! A sentence of a lesson or the narrator. Names have their colours in the diagram. Hovering a node's name or a
//! glossary term highlights it in both diagrams and the log, and shows a term's definition. A number that comes from
//! a setting shows that setting.

use faultscope_controller::highlight::Highlight;
use faultscope_framework::render::annotated_text::{TextSegment, is_long, name_colors, split_segments};
use faultscope_lesson::language::sentence::{Sentence, Span, SpanKind};
use faultscope_scene::{Style, formulas};
use web_sys::HtmlElement;

use crate::prelude::*;

/// The maximum number of nodes whose role names are recognised in the text.
const MAX_NAMED_NODES: usize = 24;

/// Properties of [`SentenceView`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct SentenceProps {
    pub sentence: Sentence,
    /// The run that the sentence describes.
    pub handle: SessionHandle,
    pub lang: Lang,
    /// Receives highlight intents.
    pub on_intent: Callback<Intent>,
    /// The paragraph's CSS class.
    #[prop_or("narration")]
    pub class: &'static str,
}

/// A paragraph with coloured names and interactive terms.
#[component]
pub(crate) fn SentenceView(props: &SentenceProps) -> Html {
    let text = props.sentence.text();
    // The text in which a term or setting was last pointed at, and its definition.
    let defined = use_state_eq(|| None::<(String, String)>);
    let session = props.handle.read();
    let terms = session.lab().terms;
    let nodes = session.world().nodes().take(MAX_NAMED_NODES);
    let names: Vec<(NodeId, String)> =
        nodes.map(|node| (node.id, session.node_name(node.id, props.lang))).collect();
    let highlight = |highlight| props.on_intent.reform(move |()| Intent::Highlight(highlight));
    let clear = highlight(Highlight::Nothing);
    // A click elsewhere leaves the definition, because removing it would move whatever is under the pointer.
    let onkeydown = callback!([defined = defined.setter()], move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Tab" | "Escape") {
            defined.set(None);
        }
    });
    // These react to movement, not entry, so that a word appearing under a resting pointer is not highlighted.
    let with_definition = |word: &str, definition: String, symbol: Highlight| {
        let defined = defined.setter();
        let shown = (text.clone(), definition);
        let define = highlight(symbol).reform(move |()| defined.set(Some(shown.clone())));
        // Unlike a button element, this wraps with the text around it. Focusing it does all that a click does.
        html! {
            <span class="term" role="button" tabindex="0" onfocus={define.reform(|_: FocusEvent| ())}
                onmousemove={define.reform(|_: MouseEvent| ())} onmouseleave={clear.reform(|_: MouseEvent| ())}
                onblur={clear.reform(|_: FocusEvent| ())} onkeydown={onkeydown.clone()}>{ word }</span>
        }
    };
    let segment = |segment: TextSegment<'_>| match segment {
        TextSegment::Plain(text) => unbroken(text),
        TextSegment::Node(node, word) => html! {
            <span class="node-reference" onmousemove={highlight(Highlight::Node(node)).reform(|_: MouseEvent| ())}
                onmouseleave={clear.reform(|_: MouseEvent| ())}>{ word }</span>
        },
        TextSegment::Term(index, word) => match terms.get(index) {
            Some(term) => {
                let symbol = term.symbol.map_or(Highlight::Nothing, Highlight::Symbol);
                with_definition(word, term.description.get(props.lang).to_owned(), symbol)
            }
            None => word.into(),
        },
    };
    let mut explained = Vec::new();
    let spans = props.sentence.spans.iter().map(|span| {
        if let SpanKind::Setting(index) = span.kind
            && let Some(setting) = session.schema().get(index)
        {
            let title = setting.title.get(props.lang);
            let help = setting.help.get(props.lang);
            let definition =
                fill!(strings::QUOTED_SETTING, props.lang, title, value = span.text.as_str(), help);
            return with_definition(&span.text, definition, Highlight::Nothing);
        }
        let terms = if matches!(span.kind, SpanKind::Name(_)) { &[] } else { terms };
        let is_node = |node| session.world().node(node).is_some();
        let segments = split_segments(&span.text, terms, &mut explained, &names, is_node);
        styled(span, segments.into_iter().map(segment).collect())
    });
    let content: Html = spans.collect();
    let definition = defined.as_ref().filter(|(at, _)| *at == text);
    html! {
        <>
            <p class={classes!(props.class, is_long(&text).then_some("long"))}>{ content }</p>
            if let Some((_, definition)) = definition {
                <p class="definition" role="status">{ definition.as_str() }</p>
            }
        </>
    }
}

/// Renders a sentence's names and emphasis, without anything to point at.
pub(crate) fn plain_sentence(sentence: &Sentence) -> Html {
    sentence.spans.iter().map(|span| styled(span, unbroken(&span.text))).collect()
}

/// Renders text in which no line ends inside a vector or a formula.
pub(crate) fn unbroken(text: &str) -> Html {
    let mut parts = Vec::new();
    let mut end = 0;
    for formula in formulas(text) {
        parts.push(Html::from(&text[end..formula.start]));
        end = formula.end;
        parts.push(html! { <span class="formula">{ &text[formula] }</span> });
    }
    parts.into_iter().chain([Html::from(&text[end..])]).collect()
}

fn styled(span: &Span, content: Html) -> Html {
    match span.kind {
        SpanKind::Plain | SpanKind::Setting(_) => content,
        SpanKind::Withheld => html! { <span class="withheld">{ content }</span> },
        SpanKind::Emphasis => html! { <em class="emphasis">{ content }</em> },
        SpanKind::Name(style) => {
            let name = NodeRef::default();
            html! { <span class="node-name" ref={name.clone()}>{ content }<NameColors {name} {style} /></span> }
        }
    }
}

/// Properties of [`NameColors`].
#[derive(PartialEq, Properties)]
struct NameColorsProps {
    /// The element that has the name.
    name: NodeRef,
    /// The style of the named node or datum in the diagram.
    style: Style,
}

/// Gives a name the colours of what it names. The name itself is no child, because Yew may render a component some frames after its
/// parent, and the new sentence would meanwhile have the old one's names.
#[component]
fn NameColors(props: &NameColorsProps) -> Html {
    use_effect_with((props.name.clone(), props.style), |(name, style)| {
        let Some(name) = name.cast::<HtmlElement>() else { return };
        for (property, color) in name_colors(style) {
            // An element's own style is never read-only.
            let _ = name.style().set_property(property, &color);
        }
    });
    html! {}
}
