//! The teacher's page of one assignment: its link, and the grades of the hand-ins.

use faultscope_assignment::{AssignmentRoute, Error, Gradebook, LoadedItem, MissedItem, RefusedFile, Row};
use web_sys::File;

use super::review::{self, Review};
use super::scorm::PackageButton;
use super::widgets::{alert, button, document, item_topic, link, points, rules, section};
use super::{AssignmentProps, files, store, versions};
use crate::components::panels::copy_field::CopyField;
use crate::platform::{slices, storage};
use crate::prelude::*;

/// The length of the list of the most missed items.
const MAX_MISSED_ITEMS: usize = 5;
/// The number of rows that one task adds to the table.
const BATCH_ROWS: usize = 10;

/// A message to [`Teacher`].
pub(super) enum Msg {
    Add(Vec<File>),
    /// A file's name and content.
    Read(String, Result<Vec<u8>, Error>),
    /// Grades for another slice of time, or adds rows to the table.
    Continue,
    /// Stops or resumes grading.
    Toggle,
    Clear,
    Download,
}

/// The page `#assignments/assignment:…`. Hand-ins are held in memory only.
pub(super) struct Teacher {
    book: Gradebook,
    /// The number of files that are still being read.
    unread: usize,
    is_stopped: bool,
    /// The attempt that the URL names, if any.
    review: Option<Review>,
    error: Option<String>,
    /// The rows that the table has so far, in batches.
    batches: Vec<Rc<Html>>,
    /// Whether a [`Msg::Continue`] is on its way.
    is_scheduled: bool,
}

impl Component for Teacher {
    type Message = Msg;
    type Properties = AssignmentProps;

    fn create(ctx: &Context<Self>) -> Self {
        let book = Gradebook::new(ctx.props().list.clone());
        store::edit(|saved| saved.remember(&book.list.assignment));
        storage::request_persistence();
        Self {
            book,
            unread: 0,
            is_stopped: false,
            review: None,
            error: None,
            batches: Vec::new(),
            is_scheduled: false,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if !matches!(msg, Msg::Continue | Msg::Download) {
            self.batches.clear();
        }
        match msg {
            Msg::Add(files) => self.add(ctx, files),
            Msg::Read(name, content) => {
                self.unread -= 1;
                self.book.add(&name, content);
            }
            Msg::Continue => {
                self.is_scheduled = false;
                let graded_count = self.book.graded_count();
                if self.is_grading() {
                    slices::run_one(&mut || self.book.step());
                    if self.book.graded_count() == graded_count {
                        self.schedule(ctx);
                        return false;
                    }
                }
            }
            Msg::Toggle => self.is_stopped = !self.is_stopped,
            Msg::Clear => self.book = Gradebook::new(ctx.props().list.clone()),
            Msg::Download => {
                let name = self.book.list.assignment.file_name("grades", "csv");
                let lang = ctx.props().page.lang;
                self.error = files::download(&name, "text/csv", &self.book.to_csv(lang), lang);
            }
        }
        self.extend_table(ctx);
        self.schedule(ctx);
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &AssignmentProps) -> bool {
        if ctx.props().path != old.path {
            self.review = Review::new(&self.book, &ctx.props().path);
        }
        if ctx.props().path != old.path || ctx.props().page.lang != old.page.lang {
            self.batches.clear();
            self.extend_table(ctx);
            self.schedule(ctx);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let (AssignmentProps { page, list, path }, lang) = (ctx.props(), ctx.props().page.lang);
        let content = review::view(page, &self.book, path, self.review.as_ref()).unwrap_or_else(|| {
            let send = || section(strings::TEACHER_SEND.get(lang), link_view(ctx.props()));
            // Below the link, the result of dropping files would be off the screen.
            let content = html! {
                <>
                    if !self.has_files() { { send() } }
                    { section(strings::GRADING_TITLE.get(lang), self.grading_view(ctx)) }
                    if self.has_files() { { send() } }
                    { rules(list.assignment.items(), lang) }
                </>
            };
            document(page, list.assignment.title(), content)
        });
        files::drop_target(&ctx.link().callback(Msg::Add), content)
    }
}

impl Teacher {
    fn add(&mut self, ctx: &Context<Self>, mut files: Vec<File>) {
        // A folder includes the hidden files of its file manager.
        files.retain(|file| !file.name().starts_with('.'));
        self.unread += files.len();
        self.is_stopped = false;
        // New rows change the numbers by which the URL names a student.
        route::navigate(&AssignmentRoute::teacher(&self.book.list.assignment, &[]));
        let link = ctx.link().clone();
        spawn_local(async move {
            for file in files {
                link.send_message(Msg::Read(files::path(&file), files::read(&file).await));
            }
        });
    }

    fn is_grading(&self) -> bool {
        self.unread == 0 && !self.is_stopped && !self.is_complete()
    }

    fn is_running(&self) -> bool {
        self.unread > 0 || self.is_grading()
    }

    /// Returns whether the table is shown, and lacks some of its rows.
    fn is_table_growing(&self, ctx: &Context<Self>) -> bool {
        ctx.props().path.is_empty()
            && !self.is_running()
            && self.batches.len() * BATCH_ROWS < self.book.rows.len()
    }

    fn extend_table(&mut self, ctx: &Context<Self>) {
        if self.is_table_growing(ctx) {
            let rows =
                self.book.rows.iter().enumerate().skip(self.batches.len() * BATCH_ROWS).take(BATCH_ROWS);
            let rows = rows.map(|(index, row)| row_view(&self.book, index, row, ctx.props().page.lang));
            self.batches.push(Rc::new(rows.collect()));
        }
    }

    /// Continues any remaining work in a task of its own.
    fn schedule(&mut self, ctx: &Context<Self>) {
        if !self.is_scheduled && (self.is_grading() || self.is_table_growing(ctx)) {
            self.is_scheduled = true;
            let link = ctx.link().clone();
            slices::schedule(move || link.send_message(Msg::Continue));
        }
    }

    fn has_files(&self) -> bool {
        self.unread + self.book.rows.len() + self.book.refused.len() > 0
    }

    fn is_complete(&self) -> bool {
        self.unread == 0 && self.book.graded_count() == self.book.rows.len()
    }

    fn grading_view(&self, ctx: &Context<Self>) -> Html {
        let lang = ctx.props().page.lang;
        let link = ctx.link();
        let book = &self.book;
        let refused_count = book.refused.iter().filter(|file| !is_other_download(file)).count();
        let counts = [book.graded_count(), book.rows.len() + self.unread, refused_count];
        let has_files = self.has_files();
        let is_running = self.is_running();
        let [graded, total, refused] = counts.map(|count| count.to_string());
        let status = fill!(strings::GRADING_STATUS, lang, graded, total, refused);
        let toggle = if self.is_stopped { strings::STUDENT_CONTINUE } else { strings::GRADING_STOP };
        html! {
            <>
                <div class="button-row hand-in-drop">
                    <p>{ strings::GRADING_DROP.get(lang) }</p>
                    { files::picker("hand-in-files", strings::GRADING_CHOOSE_FILES.get(lang), false, &link.callback(Msg::Add)) }
                    { files::picker("hand-in-folder", strings::GRADING_CHOOSE_FOLDER.get(lang), true, &link.callback(Msg::Add)) }
                </div>
                <div class="button-row">
                    <b class="grading-status" role="status" aria-busy={is_running.to_string()}>{ has_files.then_some(status) }</b>
                    if !self.is_complete() {
                        <progress value={graded} max={total} aria-label={strings::GRADING_TITLE.get(lang)} />
                        { button("btn toggle-grading", toggle.get(lang), link.callback(|_| Msg::Toggle)) }
                    }
                    if has_files && !is_running {
                        { button("btn primary download-csv", strings::GRADING_CSV.get(lang), link.callback(|_| Msg::Download)) }
                        { button("btn", strings::BUILDER_CLEAR.get(lang), link.callback(|_| Msg::Clear)) }
                    }
                </div>
                { alert(self.error.clone()) }
                // Rendering a large table after every slice would take longer than grading.
                if !is_running { { refused_view(book, lang) }{ most_missed(book, lang) }{ table(book, &self.batches, lang) } }
            </>
        }
    }
}

fn link_view(props: &AssignmentProps) -> Html {
    let lang = props.page.lang;
    let assignment = &props.list.assignment;
    let items = props.list.items.iter().map(|item| {
        let points = fill!(strings::TEACHER_ITEM, lang, points = item.max_points);
        html! { <li>{ item.title.get(lang) }{ " " }{ item_topic(item, lang) }<span class="muted">{ points }</span></li> }
    });
    let url = format!("{}#{assignment}", versions::permanent_url());
    let is_local = ["file:", "http://localhost", "http://127."].iter().any(|start| url.starts_with(start));
    html! {
        <>
            <ol class="numbers">{ for items }</ol>
            <CopyField id="assignment-link" title={strings::TEACHER_LINK} help={strings::TEACHER_LINK_HELP} text={url.clone()} {lang} />
            if is_local { <p class="note">{ strings::TEACHER_LOCAL_LINK.get(lang) }</p> }
            <div class="button-row">
                <a class="btn" href={url} target="_blank">{ strings::TEACHER_TRY.get(lang) }</a>
                <PackageButton assignment={assignment.clone()} {lang} />
            </div>
            <p class="note">{ strings::SCORM_HELP.get(lang) }</p>
        </>
    }
}

/// Returns whether a file needs no attention, because the graded one has all of its work.
const fn is_other_download(file: &RefusedFile) -> bool {
    matches!(file.error, Error::Superseded(..) | Error::Combined(..))
}

fn refused_view(book: &Gradebook, lang: Lang) -> Html {
    let (downloads, refused): (Vec<_>, Vec<_>) = book.refused.iter().partition(|it| is_other_download(it));
    let entry = |it: &&RefusedFile| html! { <li><b dir="auto">{ &it.file }</b><p>{ it.error.message(lang) }</p></li> };
    html! {
        <>
            if !refused.is_empty() {
                <h3>{ strings::GRADING_REFUSED.get(lang) }</h3>
                <ul class="refused-files">{ for refused.iter().map(entry) }</ul>
            }
            if !downloads.is_empty() {
                <details class="other-downloads">
                    <summary>{ fill!(strings::GRADING_OTHER_COPIES, lang, count = downloads.len()) }</summary>
                    <ul class="bullets">{ for downloads.iter().map(entry) }</ul>
                </details>
            }
        </>
    }
}

fn most_missed(book: &Gradebook, lang: Lang) -> Html {
    let items = book.most_missed(MAX_MISSED_ITEMS);
    let entry = |MissedItem { title, question, missed, attempted }| {
        html! {
            <li>
                <div>{ title.get(lang) }<p class="muted">{ question.as_ref().map(|it| it.get(lang)) }</p></div>
                <span>{ fill!(strings::GRADING_MISSED_BY, lang, missed, attempted) }</span>
            </li>
        }
    };
    html! {
        if !items.is_empty() {
            <h3>{ strings::GRADING_MOST_MISSED.get(lang) }</h3>
            <ol class="item-list most-missed">{ for items.into_iter().map(entry) }</ol>
        }
    }
}

fn item_cell(row: &Row, item: &LoadedItem, lang: Lang) -> Html {
    if item.lab.is_none() {
        return html! { <td class="muted">{ strings::GRADING_UNKNOWN_ITEM.get(lang) }</td> };
    }
    let count = row.card.unattempted_count(item);
    if count == item.tasks.len() {
        return html! { <td class="muted">{ strings::GRADING_UNATTEMPTED.get(lang) }</td> };
    }
    html! {
        <td>
            { format!("{} / {}", points(row.card.item_points(item)), item.tasks.len()) }
            if count > 0 { <p class="muted">{ fill!(strings::GRADING_PARTLY_ATTEMPTED, lang, count) }</p> }
        </td>
    }
}

fn row_view(book: &Gradebook, index: usize, row: &Row, lang: Lang) -> Html {
    let list = &book.list;
    html! {
        <tr>
            <th scope="row">{ link("", &AssignmentRoute::teacher(&list.assignment, &[index]), &row.card.work().name.to_string()) }</th>
            <td><b>{ points(row.card.points()) }</b></td>
            { for list.items.iter().map(|item| item_cell(row, item, lang)) }
            <td>{ review::notes(book, row, lang) }</td>
        </tr>
    }
}

#[derive(Properties)]
struct BatchProps {
    rows: Rc<Html>,
}

impl PartialEq for BatchProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.rows, &other.rows)
    }
}

/// Some rows of the table, which Yew need not compare again whenever more are added.
#[component]
fn Batch(props: &BatchProps) -> Html {
    Html::clone(&props.rows)
}

fn table(book: &Gradebook, batches: &[Rc<Html>], lang: Lang) -> Html {
    let list = &book.list;
    let title = strings::GRADING_TABLE.get(lang);
    let items = (1_u32..).zip(&list.items).map(|(number, item)| {
        html! { <th scope="col">{ format!("{number}. {}", item.title.get(lang)) }</th> }
    });
    html! {
        if !book.rows.is_empty() {
            <h3>{ title }</h3>
            <div class="grade-table" role="group" aria-label={title} tabindex="0"
                aria-busy={(batches.len() * BATCH_ROWS < book.rows.len()).to_string()}>
                <table>
                    <thead><tr>
                        <th scope="col">{ strings::GRADING_NAME.get(lang) }</th>
                        <th scope="col">{ fill!(strings::GRADING_TOTAL, lang, max = list.max_points()) }</th>
                        { for items }
                        <th scope="col">{ strings::GRADING_NOTES.get(lang) }</th>
                    </tr></thead>
                    <tbody>{ for batches.iter().map(|rows| html! { <Batch rows={rows.clone()} /> }) }</tbody>
                </table>
            </div>
        }
    }
}
