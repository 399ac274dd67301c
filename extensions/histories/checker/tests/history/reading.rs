//! Reads each format, and rejects malformed input with its line number.

use faultscope_history::{
    Call, CompletionStatus, DEFAULT_BUDGET, ReadErrorKind, Reader, Value, Verdict, check, decompress, read,
};

/// Operations printed by Clojure 1.11.1.
const PRINTED: &str = include_str!("clojure-printer.edn");

fn passes(text: &str) -> bool {
    check(&read(text).unwrap(), DEFAULT_BUDGET) == Verdict::Linearizable
}

#[test]
fn clojure_output_is_read() {
    let history = read(PRINTED).unwrap();
    let outcomes: Vec<CompletionStatus> = history.operations.iter().map(|op| op.outcome).collect();
    assert_eq!(
        outcomes,
        [CompletionStatus::Unknown, CompletionStatus::Ok, CompletionStatus::Ok, CompletionStatus::Failed]
    );
    assert!(history.operations.iter().all(|op| op.key == Value::Integer(7)));
    assert_eq!(history.operations[3].call, Call::Cas { from: Value::Integer(1), to: Value::Integer(2) });
    assert!(passes(PRINTED));
    assert!(!passes(&PRINTED.replace(":type :info, :process 0", ":type :fail, :process 0")));
}

#[test]
fn unusual_edn_is_read() {
    let extra =
        r#"[#"\d+\"" #'a/b #<Foo a@1> \{ \" #{1} #inst "2020" ##-Inf 99999999999999999999N "\u00e9\b\f"]"#;
    let text = format!(
        "{{:process 0 :type :invoke :f :write :value [\"\\u0041\" 2N] :extra {extra}}} ; }}
         {{:process 0 :type :ok :f :write :value [\"A\" 2]}}
         {{:process 0 :type :invoke :f :read}} {{:process 0 :type :ok :f :read :value (\"A\" 2)}}"
    );
    assert_eq!(read(&text).unwrap().operations[1].key, Value::Nil, "a register may hold pairs");
    assert!(passes(&text));
}

#[test]
fn every_layout_gives_the_same_verdicts() {
    let layouts = [
        "; comment\n({:type :invoke, :f :write,\n :value 1, :process 0, :time 9} {:type :ok :f :write :value 1 :process 0 :time 1}
         {:type :invoke :f :read :value 5 :process 1} {:type :ok :f :read :value RESULT :process 1}
         {:type :invoke :f :read :process 1})",
        "\u{feff}0\t:invoke\t:write\t[3 1]\r\n:nemesis\t:info\t:start\t\"Cut {\r\n0\t:info\t:write\t[3 1]\t[:timeout no \"reply\r\nat all]\r
1\t:invoke\t:read\t[3 nil]\r\n1\t:ok\t:read\t[3 RESULT]",
        "INFO  jepsen.util - 0   :invoke :write  1\nINFO  jepsen.util - 0   :info   :write  :timed-out
INFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\tRESULT\n",
        "2024-01-01 10:00:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n{:concurrency 2}
2024-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t[0 1]
2024-01-01 10:00:00,002{GMT}\tWARN\t[jepsen worker 0] jepsen.generator.interpreter: Process 0 crashed
\tat jepsen.util$timeout.invoke(util.clj:1)
INFO [2024-01-01 10:00:00,003] jepsen worker 1 - jepsen.util 1\t:invoke\t:read\t[0 nil]
INFO [2024-01-01 10:00:00,004] jepsen worker 1 - jepsen.util 1\t:ok\t:read\t[0 RESULT]
INFO [2024-01-01 10:00:00,005] jepsen test runner - jepsen.core Analyzing...\n1\t:ok\t:read\t4\nEverything looks good!",
        "2025-01-01 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] jepsen.util: [ 1000 ] 0\t:invoke\t:write\t1
1700000000 INFO [jepsen.util] 1\t:invoke\t:read\tnil\nINFO jepsen.util - 10:00:01.5 1\t:ok\t:read\tRESULT\n",
        "2025-01-01T10:00:00Z 0 :invoke :write 1\n[12 ms] 1 :invoke :read nil\n3000 1 :ok :read RESULT",
        r#"[{"process":0,"type":"invoke","f":"write","value":1},{"process":"nemesis","type":"info","f":"start"},
            {"process":1,"type":"invoke","f":"read","value":null},{"process":1,"type":"ok","f":"read","value":RESULT}]"#,
        r#"{"client":"c1","op":"write","key":"x","value":2,"call_us":1,"return_us":2,"result":"written","status":"ok"}
           {"client":"n1","op":"add","server":"n4","call_us":2,"return_us":null,"result":null,"status":"info"}
           {"client":"c2","op":"cas","key":"x","from":7,"to":8,"call_us":2,"return_us":3,"status":"ok","mismatch":true}
           {"client":"c1","op":"cas","key":"x","from":2,"to":1,"call_us":3,"return_us":5,"result":"ok","status":"ok"}
           {"client":"c1","op":"read","key":"x","call_us":5,"return_us":6,"result":RESULT,"status":"ok"}"#,
    ];
    for layout in layouts {
        assert!(passes(&layout.replace("RESULT", "1")), "{layout}");
        assert!(!passes(&layout.replace("RESULT", "2")), "{layout}");
    }
}

#[test]
fn values_are_compared_by_content() {
    let json = r#"{"process":0,"type":"invoke","f":"write","value":ONE} {"process":0,"type":"ok","f":"write"}
        {"process":0,"type":"invoke","f":"read"} {"process":0,"type":"ok","f":"read","value":OTHER}"#;
    let text = "0 :invoke :write ONE\n0 :ok :write nil\n0 :invoke :read nil\n0 :ok :read OTHER";
    for (layout, one, other, is_equal) in [
        (json, r#"{"a":1,"b":[{"c":2,"d":3}]}"#, r#"{ "b": [{"d":3.0, "c":2}], "\u0061": 1 }"#, true),
        (json, r#"{"a":[1,2]}"#, r#"{"a":[2,1]}"#, false),
        (json, "100", "1.0e2", true),
        (json, "1.5", "1.50", true),
        (json, "1", r#""1""#, false),
        (json, "18446744073709551615", "18446744073709551614", false),
        (text, "{:a [1] :b #{[2] (1)}}", "{:b #{[1] (2)},  :a (1)}", true),
        (text, "#:a{:x 1}", "#:a{:x 2}", false),
        (text, "1.5", "1.50", true),
        (text, "1", "1.0", false),
        (text, "[^:a ^{:b 1} [1] #_ #_ 2 3]", "[[1]]", true),
        (text, "{:a 1}", "{:a 1.0}", false),
        (text, "#<Foo 1>", "#<Foo 2>", false),
        (text, r#""a b""#, r#""a  b""#, false),
    ] {
        assert_eq!(passes(&layout.replace("ONE", one).replace("OTHER", other)), is_equal, "{one}, {other}");
    }
}

#[test]
fn initial_value_applies_until_a_key_is_written_or_deleted() {
    let passes_from = |initial, text: &str| {
        let history = Reader::new(text).with_initial(initial).finish().map_err(|error| error.kind)?;
        Ok(check(&history, DEFAULT_BUDGET) == Verdict::Linearizable)
    };
    let reads = |value| format!("0 :invoke :read nil\n0 :ok :read {value}\n");
    let (delete, append) = ("0 :invoke :delete nil\n0 :ok :delete nil\n", "0 :invoke :append \"b\"\n");
    let json =
        r#"{"process":0,"type":"invoke","f":"read"} {"process":0,"type":"ok","f":"read","value":{"a":1}}"#;
    for (initial, text, expected) in [
        ("0", reads("0"), Ok(true)),
        (" ", reads("0"), Ok(false)),
        ("0", reads("nil"), Ok(false)),
        ("[]", reads("[]"), Ok(true)),
        (r#"{"a": 1.0}"#, json.to_owned(), Ok(true)),
        ("0", delete.to_owned() + &reads("nil"), Ok(true)),
        ("0", delete.to_owned() + &reads("0"), Ok(false)),
        ("\"a\"", reads("\"a\"") + append + &reads("\"ab\"").replace('0', "1"), Ok(true)),
        ("0", append.to_owned(), Err(ReadErrorKind::Initial("0".into()))),
        ("1 2", reads("1"), Err(ReadErrorKind::Initial("1 2".into()))),
    ] {
        assert_eq!(passes_from(initial, &text), expected, "{initial}: {text}");
    }
}

#[test]
fn missing_key_of_a_string_store_is_empty() {
    let text = r#"{:process 0, :type :invoke, :f :get, :key "a", :value nil}
                  {:process 0, :type :ok, :f :get, :key "a", :value ""}
                  {:process 0, :type :invoke, :f :append, :key "b", :value "x"}
                  {:process 0, :type :ok, :f :append, :key "b", :value "x"}
                  {:process 0, :type :invoke, :f :get, :key "b", :value nil}
                  {:process 0, :type :ok, :f :get, :key "b", :value "RESULT"}"#;
    assert!(passes(&text.replace("RESULT", "x")));
    assert!(!passes(&text.replace("RESULT", "xx")));
}

#[test]
fn damage_is_reported_with_its_line() {
    use ReadErrorKind::{
        Field, Inexact, KeyName, Mismatch, NotARegister, NotAnOperation, NotInvoked, Prefix, Results,
        StillOpen, Syntax, Transaction, Unclosed, Unsupported,
    };
    let shape = |text: &str| ReadErrorKind::Value(text.to_owned());
    let edn = "{:process 0 :type :invoke :f :write :value 1}\n";
    let log = "INFO  jepsen.util - 0\t:invoke\t:write\t1\n";
    let keyed = "0 :invoke :read [1 nil]\n";
    let json = "{\"client\":\"c1\",\"op\":\"read\",\"call_us\":1,\"return_us\":null,\"status\":\"info\"}\n";
    for (first, second, kind) in [
        (edn, "{:process 0 :type :ok :f :write :value 1\n{:process 1}", Unclosed),
        (edn, "{:process 0 :type :ok :f :write :value \"1}", Unclosed),
        (edn, "{:process 0 :type :ok :f :cas :value [1 2}\n{:process 1}\n]", Unclosed),
        (edn, "{:process 0 :value 1x}", Syntax("{:process 0 :value 1x}".into())),
        (edn, "{:value 1 :value 2}", Syntax("{:value 1 :value 2}".into())),
        (edn, "{:value #=(a)}", Syntax("{:value #=(a)}".into())),
        (edn, "{:process 1 :type :invoke :f :read :value {:id 7}}", shape("{:id 7}")),
        (edn, "]", Syntax("]".into())),
        (edn, "garbage", NotAnOperation("garbage".into())),
        (edn, "{:type :ok :f :write}", Field("process")),
        (edn, "{:process 0 :type :okay :f :write}", Field("type")),
        (edn, "{:process 1 :type :invoke :f :read :key 1}", Field("key")),
        (edn, "{:process 1 :type :ok :f :write :value 1}", NotInvoked),
        (edn, edn, StillOpen(1)),
        (edn, "{:process 0 :type :ok :f :write :value false}", Mismatch(1)),
        ("0 :invoke :cas [1 2]\n", "0 :ok :cas false", shape("false")),
        (edn, "{:process 1 :type :ok :f :read :value nil :result 5}", Field("value")),
        (keyed, "0 :ok :read [1 1]\r1 :ok :read 2", NotAnOperation("0 :ok :read [1 1] 1 :ok :read 2".into())),
        (edn, "{:process 0 :type :ok :f :read :value 1}", Mismatch(1)),
        (edn, "{:process 0 :type :ok :f :write :value 2}", Mismatch(1)),
        (edn, "{:process 1 :type :invoke :f :cas :value 1}", shape("1")),
        (edn, "{:process 1 :type :invoke :f :txn :value [[:r 1 nil]]}", Transaction),
        (edn, "{:process 1 :type :invoke :value [[:append 7 1] [:r 8 nil]]}", Transaction),
        (edn, "{:process 1 :type :invoke :f :read :value [[:r 8 nil]]}", Transaction),
        (edn, "{:process 1 :type :invoke :f :add :value 1}", Unsupported("add".into())),
        (edn, "{:process 1 :type :invoke :f :write :val 1}", Field("value")),
        (edn, "{:process 1 :type :ok :f :read :result 1}", Field("value")),
        (edn, "{:process 1 :type :invoke :f :read :k 1}", KeyName("k")),
        (edn, "{:process 0 :type :fail :f :write :key 1}", Mismatch(1)),
        (edn, "{:stats {:count 2} :valid? true}", Results),
        (log, "INFO  my.logger - 0 :ok :write 1\n", Prefix("0 :ok :write 1".into())),
        (log, "INFO  jepsen.util - worker 0 :ok :write 1\n", Prefix("0 :ok :write 1".into())),
        (":nemesis :info :start nil\n", "at noon 0 :ok :read 1\n", Prefix("0 :ok :read 1".into())),
        (keyed, "1 :invoke :write two words", NotAnOperation("1 :invoke :write two words".into())),
        ("0 :invoke :read nil\n", "0 :ok :read []", NotARegister("[]".into())),
        ("0 :invoke :read nil\n", "0 :ok :read #{1}\n0 :invoke :write 1", NotARegister("#{1}".into())),
        (
            json,
            r#"{"client":"c1","op":"incr","call_us":2,"return_us":3,"status":"ok"}"#,
            Unsupported("incr".into()),
        ),
        (
            json,
            r#"{"client":"c1","op":"read","k":1,"call_us":2,"return_us":3,"status":"fail"}"#,
            KeyName("k"),
        ),
        (json, r#"{"value":[100000000000000000001]}"#, Inexact(serde_json::json!(1e20).to_string())),
        (log, "garbage\n", NotAnOperation("garbage".into())),
        (log, "INFO  jepsen.ut", NotAnOperation("INFO  jepsen.ut".into())),
        (log, "INFO  jepsen.util - 0 :ok :wri", NotAnOperation("0 :ok :wri".into())),
        (log, "INFO  jepsen.util - 0 :okay :write 1\n", Field("type")),
        (keyed, "0 :ok :read [2 1]", Mismatch(1)),
        (keyed, "0 :ok :read 1", shape("1")),
        (json, "{\"client\":\"c1\",", Unclosed),
        (json, r#"{"client":"c1","op":"read","call_us":2,"return_us":1,"status":"ok"}"#, Field("return_us")),
        (
            json,
            r#"{"client":"c1","op":"read","call_us":2,"return_us":3,"result":{},"status":"ok"}"#,
            Field("found"),
        ),
    ] {
        let error = read(&format!("{first}{second}")).unwrap_err();
        assert_eq!((error.line, error.kind), (2, kind), "{second}");
    }
    assert_eq!(read(&format!("[{edn}")).unwrap_err().kind, Unclosed);
    assert_eq!(read(&format!("[{edn}]\n{edn}")).unwrap_err().line, 3);
    assert!(read(&"{:a ".repeat(100_000)).is_err());
}

#[test]
fn every_kind_of_nesting_is_bounded() {
    let edn = "{:process 0 :type :invoke :f :write :value VALUE}";
    let json = r#"{"process":0,"type":"invoke","f":"write","value":VALUE}"#;
    for (layout, opener, closer) in [
        (edn, "[", "]"),
        (edn, "(", ")"),
        (edn, "{:a ", "}"),
        (edn, "{", " 1}"),
        (edn, "#{", "}"),
        (edn, "#a ", ""),
        (edn, "#_", " 1"),
        (edn, "^:a ", ""),
        (edn, "^", " 1"),
        (edn, r#"[\a"" "#, "]"),
        (json, "[", "]"),
        (json, r#"{"a":"#, "}"),
    ] {
        // The operation itself is the first level.
        let nested = |depth| {
            format!("\n{layout}").replace("VALUE", &(opener.repeat(depth) + "1" + &closer.repeat(depth)))
        };
        assert!(passes(&nested(126)), "{opener}");
        let error = read(&nested(127)).unwrap_err();
        assert_eq!((error.line, error.kind), (2, ReadErrorKind::TooDeep), "{opener}");
    }
    assert!(read(&format!("0 :invoke :write {}1", "#a ".repeat(128))).is_err());
    assert!(passes(&format!("[{edn} {}]", "#_{:process 0} ".repeat(200))), "siblings are not nested");
}

#[test]
fn gzip_is_read_in_full_or_refused() {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    std::io::Write::write_all(&mut encoder, PRINTED.as_bytes()).unwrap();
    let file = encoder.finish().unwrap();
    assert_eq!(decompress(file.repeat(2), 10_000).unwrap(), PRINTED.repeat(2).as_bytes());
    assert_eq!(decompress(PRINTED.into(), 10_000).unwrap(), PRINTED.as_bytes());
    assert_eq!(decompress(file.clone(), 500).unwrap().len(), 501);
    assert!((2..file.len()).all(|length| decompress(file[..length].to_vec(), 10_000).is_err()));
}

#[test]
fn history_without_client_operations_does_not_pass() {
    for text in ["", " \n", "[]", "; nothing\n()", "{:process :nemesis :type :info :f :kill}"] {
        assert_eq!(read(text).unwrap_err().kind, ReadErrorKind::Empty, "{text}");
    }
}

#[test]
fn mutated_input_never_panics() {
    let mut rng = fastrand::Rng::with_seed(1);
    let noise: Vec<char> = "{}[]()\"\\#;:, \n\r\tu0é中_<'N".chars().collect();
    for source in
        [PRINTED, "INFO  jepsen.util - 0\t:invoke\t:cas\t[1 \"\\u00e9\"]\n", r#"[{"process":0,"f":"é"}]"#]
    {
        for _ in 0..2_000 {
            let mut chars: Vec<char> = source.chars().collect();
            for _ in 0..3 {
                let index = rng.usize(..chars.len());
                chars[index] = noise[rng.usize(..noise.len())];
            }
            if let Ok(history) = read(&chars.into_iter().collect::<String>()) {
                check(&history, DEFAULT_BUDGET);
            }
        }
    }
}
