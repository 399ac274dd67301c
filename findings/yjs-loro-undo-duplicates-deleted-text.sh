#!/bin/sh
# npm yjs 13.6.33 and loro-crdt 1.20.0: if two users delete the same word and both undo, the word is duplicated.
#
# Expected: undoing both deletions restores the original text.
# Observed: the deletions merge into one, and the first undo restores the word for both users. The second restores it
#   again, because each undo inserts its own copy.
# Impact: two users who correct the same mistake introduce another. In these libraries undo is a new edit, not an
#   inverse operation, so text that must be exact needs review afterwards.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund yjs@13.6.33 loro-crdt@1.20.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const Y = require("yjs");
    const { LoroDoc, UndoManager } = require("loro-crdt");

    // A text replica with its own undo manager, for each library.
    function yjs() {
        const doc = new Y.Doc();
        const text = doc.getText("text");
        const undo = new Y.UndoManager(text);
        return {
            insert: (index, content) => text.insert(index, content),
            remove: (index, length) => text.delete(index, length),
            undo: () => undo.undo(),
            clearHistory: () => undo.clear(),
            read: () => text.toString(),
            send: () => Y.encodeStateAsUpdate(doc),
            receive: (update) => Y.applyUpdate(doc, update, "another replica"),
        };
    }
    function loro() {
        const doc = new LoroDoc();
        const text = doc.getText("text");
        const undo = new UndoManager(doc, { mergeInterval: 0 });
        return {
            insert: (index, content) => (text.insert(index, content), doc.commit()),
            remove: (index, length) => (text.delete(index, length), doc.commit()),
            undo: () => undo.undo(),
            clearHistory: () => undo.clear(),
            read: () => text.toString(),
            send: () => doc.export({ mode: "update" }),
            receive: (update) => doc.import(update),
        };
    }

    // Returns the text after the deletion, after one undo and after both.
    function runScenario(title, create) {
        const [ann, bob] = [create(), create()];
        const sync = () => {
            bob.receive(ann.send());
            ann.receive(bob.send());
            return ann.read() === bob.read() ? ann.read() : "different texts";
        };
        ann.insert(0, "pay not now");
        sync();
        ann.clearHistory();
        for (const user of [ann, bob]) user.remove(4, 4);
        const texts = [sync()];
        for (const user of [ann, bob]) {
            user.undo();
            texts.push(sync());
        }
        console.log(`${title}: both delete: "${texts[0]}"; one undoes: "${texts[1]}"; both undo: "${texts[2]}"`);
        return texts.join("|") === "pay now|pay not now|pay not not now";
    }
    process.exit(runScenario("yjs", yjs) && runScenario("loro", loro) ? 0 : 1);
'
