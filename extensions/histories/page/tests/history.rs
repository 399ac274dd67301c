//! The dialog that checks a history, from a file or from a run that violates linearizability.

use faultscope_lab::Correctness;

use crate::prelude::*;

checks![Once(dropped_or_chosen_history_is_checked), Once(violated_property_shows_its_history)];

const STALE_READ: &str = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2
1 :invoke :write 3\n2 :invoke :read nil\n2 :ok :read 1\n";

/// Runs a script in which `dataTransfer` holds a file with this text.
fn with_file(page: &mut Page, text: &str, script: &str) {
    page.eval(&format!(
        "(dataTransfer => {{
            dataTransfer.items.add(new File([{}], 'history.txt'));
            return {script};
        }})(new DataTransfer())",
        Value::from(text)
    ));
}

fn dropped_or_chosen_history_is_checked() {
    let drop = "document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))";
    let choose = "Object.assign(document.querySelector('#history-file'), { files: dataTransfer.files })
        .dispatchEvent(new Event('change', { bubbles: true }))";
    let mut page = Page::open("#programmers", View::DESKTOP);
    with_file(&mut page, STALE_READ, drop);
    page.wait_for("document.querySelector('.history:modal svg[role]')?.textContent.includes('✗ read → 1')");
    assert!(text_content(&mut page, ".history .bad").contains("the only possible values were 2, 3"));
    with_file(&mut page, &STALE_READ.replace("0 :ok :write 2", "0 :ok :wri"), drop);
    page.wait_for("document.querySelector('.history .error')?.textContent.includes('line 4')");
    with_file(&mut page, "0 :invoke :read nil\n0 :ok :read 0\n", drop);
    page.wait_for("document.querySelector('.history .bad')?.textContent.includes('start as 0')");
    page.click("#history-initial");
    page.type_text("0");
    page.click(".history h2");
    page.wait_for("document.querySelector('.history .ok')");
    let stale = "0 :invoke :txn [[:w 1 1]]\n0 :ok :txn [[:w 1 1]]\n1 :invoke :txn [[:r 1 nil]]\n1 :ok :txn [[:r 1 nil]]\n";
    with_file(&mut page, stale, drop);
    page.wait_for("document.querySelector('.history .ok')?.textContent.includes('read-committed')");
    let select = |value: &str| {
        format!(
            "Object.assign(document.querySelector('#history-rules'), {{ value: '{value}' }})
                .dispatchEvent(new Event('change', {{ bubbles: true }}))"
        )
    };
    page.eval(&select("strict-serializable"));
    page.wait_for("document.querySelector('.history .bad')");
    assert!(text_content(&mut page, ".history .anomaly").contains("line 4: 1 :ok :txn [[:r 1 nil]]"));
    let counter = "0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 0\n";
    with_file(&mut page, counter, drop);
    page.wait_for("document.querySelector('.history .open')?.textContent.includes('g-counter')");
    page.eval(&select("counter"));
    page.wait_for("document.querySelector('.history .anomaly')?.textContent.includes('out-of-bounds')");
    // This file, compressed with gzip, has a set whose only read lacks its only element.
    page.eval(&format!(
        "(dataTransfer => {{
            const text = atob('H4sIAAAAAAACAzNQsMrMK8vPTlWwSkxJUTDmMlCwys9G4sBki1ITUxTyMnNgCsB85epaLgDwvN49QgAAAA==');
            dataTransfer.items.add(new File([Uint8Array.from(text, ch => ch.charCodeAt(0))], 'history.txt.gz'));
            return {drop};
        }})(new DataTransfer())"
    ));
    page.wait_for("document.querySelector('.history .anomaly')?.textContent.includes('lost-element')");
    page.click(".history .close");
    page.wait_for("!document.querySelector('.history')");
    // This history exceeds the size limit for run files.
    with_file(&mut page, &"0 :invoke :write 1\n0 :ok :write 1\n".repeat(10_000), choose);
    page.wait_for(
        "document.querySelector('.history .ok') && document.querySelector('.history [aria-disabled=false]')",
    );
    page.click(".history [aria-disabled=false]");
    page.wait_for("!document.querySelector('.history [aria-disabled=true]')");
    page.finish();
}

fn violated_property_shows_its_history() {
    let variants = LABS.iter().flat_map(|lab| lab.variants);
    let mut sessions = variants.filter_map(|variant| {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { return None };
        let mut session = faultscope_catalogue::open(broken_by).unwrap();
        session.play_ahead(session.run().actions().last()?.time.at_us + 2_000_000, 100_000);
        let property = session.properties().iter().find(|property| property.history_source().is_some())?;
        let (step, _) = property.status.step_and_time().filter(|_| property.is_violated())?;
        session.seek_step(step);
        Some(session)
    });
    let session = sessions.next().expect("a flawed variant should violate linearizability");
    let mut page = Page::open(&format!("#{}", session.spec_at_cursor()), View::TALL);
    wait_for_lab(&mut page, session.lab().id);
    page.click(".verdict-list .bad .show-history button");
    page.wait_for("document.querySelector('.history:modal svg[role]')?.textContent.includes('✗ read')");
    assert!(text_content(&mut page, ".history .bad").contains(&format!("(step {})", session.step())));
    // The lab's shortcuts do not act behind the dialog.
    page.key("Home");
    page.key("Escape");
    page.wait_for("!document.querySelector('.history') && document.activeElement.closest('.show-history')");
    assert_eq!(page.eval("Number(document.querySelector('.app').dataset.step)"), session.step());
    page.finish();
}
