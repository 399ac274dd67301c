//! The list of checks. `cargo xtask tidy` reports a check that is not listed.

/// Declares a module `conformance`, with a test for each check of the given [`Lab`](faultscope_lab::Lab).
///
/// A `slow` check sweeps over frames, moves or seeds, and runs only with `--include-ignored` or `--ignored`.
///
/// A lab whose servers run the user's programs passes `user_programs` as well, and gets only the checks for `any` lab. The
/// others assume a `built_in` protocol, or simulate more steps than an interpreter can.
#[macro_export]
macro_rules! tests {
    ($lab:path) => {
        $crate::tests!($lab, built_in);
    };
    ($lab:path, $kind:ident) => {
        $crate::declare_tests! {
            $lab, $kind;
            clock_faults {
                slow any negative_clocks_behave_like_positive_ones,
                slow any clocks_can_be_set_back_by_a_day,
            }
            controls {
                slow any controls_apply_and_go_into_the_link,
                fast built_in hotspots_are_in_view_and_apply,
                fast built_in core_path_is_short,
            }
            determinism {
                fast built_in same_seed_gives_same_run,
                slow built_in node_digest_does_not_change_verdicts,
                slow built_in seeking_reproduces_every_state,
                fast built_in run_spec_reproduces_run,
                fast built_in acting_in_the_past_can_be_undone,
                slow built_in commands_get_no_duplicate_or_post_crash_reply,
            }
            disks {
                fast built_in instant_writes_hide_no_property,
                fast built_in instant_writes_hide_no_violation,
            }
            explain {
                slow built_in reported_causes_are_necessary_and_minimal,
            }
            exports {
                slow built_in shiviz_export_parses_and_validates,
                fast built_in mermaid_export_respects_length_limit,
                fast built_in run_file_round_trips,
                slow built_in spacetime_diagrams_have_no_overlap_or_clipping,
                fast built_in every_message_has_arrow_from_send_to_arrival,
                fast built_in lanes_have_no_gaps,
                fast built_in oversized_window_error_reports_what_fits,
                fast built_in cones_are_the_closure_of_program_order_and_messages,
                slow built_in animation_has_expected_frames_and_size,
                slow built_in event_span_export_is_slice_of_full_export,
            }
            faults {
                slow built_in mixed_faults_expose_naive_variants,
                slow built_in mixed_faults_keep_to_the_assumptions,
            }
            fields {
                fast any fields_and_notes_are_declared,
                fast any only_misspelt_fields_and_values_are_rejected,
            }
            first_write {
                slow built_in crash_before_first_write_is_tolerated,
            }
            focus {
                fast built_in dimmed_nodes_keep_their_places_and_texts,
                fast built_in hidden_node_leaves_no_mark,
                fast built_in hidden_and_masked_parts_leave_no_mark,
                fast built_in every_node_has_room_for_a_note,
                fast built_in no_text_is_under_13_px_on_a_laptop,
            }
            fuzz {
                slow built_in mutated_inputs_neither_panic_nor_stall,
                fast built_in lesson_parser_never_panics,
                slow built_in expensive_specs_open_incrementally,
            }
            goals {
                fast built_in grading_agrees_with_the_lessons,
                fast built_in only_the_flaw_reaches_the_goal,
            }
            golden {
                fast built_in runs_are_unchanged,
                fast built_in event_log_matches_snapshot,
            }
            layout {
                slow any diagrams_are_legible,
                fast any small_diagrams_keep_each_nodes_data,
                fast any small_diagrams_never_cut_off_a_value,
                fast any uniquely_named_nodes_do_not_show_their_ids,
                slow any diagrams_aggregate_at_the_largest_settings,
                fast any diagrams_are_the_same_after_seeking_back,
            }
            legibility {
                slow any lessons_label_their_messages,
            }
            lessons_and_traces {
                fast any every_lesson_passes,
                fast any core_lessons_are_written_as_beats,
                fast any lessons_have_a_recap_and_no_unchecked_numerals,
                slow any lessons_have_every_placeholder_filled,
                fast any authors_names_appear_in_text_and_diagram,
                fast any correct_answers_vary_in_position,
                fast any quoted_names_match_ui_titles,
                fast any lesson_files_and_lists_agree,
                slow any event_export_is_complete_and_causal,
                fast any partial_state_agrees_with_state,
                slow any state_and_history_exports_are_consistent,
            }
            narrator {
                fast any gallery_block_opens,
                fast any misspelt_body_fields_and_values_are_rejected,
                slow any recorded_moves_get_their_sentences,
                slow any every_variant_has_three_challenges,
                slow any random_moves_get_the_labs_own_sentences,
                slow built_in play_opens_on_a_finished_operation,
            }
            opening {
                fast built_in opening_is_correct_and_alive,
            }
            pacing {
                slow any lessons_can_be_followed,
                fast built_in opening_can_be_followed,
                fast built_in direct_controls_can_be_followed,
            }
            properties {
                slow built_in correct_variants_hold_under_random_faults,
                slow built_in correct_variants_hold_under_message_loss,
                fast built_in counterexamples_break_only_naive_variants,
                fast built_in shrinking_preserves_violation,
                fast built_in correct_variants_make_progress_without_faults,
                fast built_in every_lab_checks_correct_and_naive_variants,
                slow built_in liveness_is_decided_only_after_healing,
                slow built_in search_finds_violations_of_naive_variants,
                slow built_in generated_challenge_lessons_pass,
            }
            reported_runs {
                fast built_in reported_runs_get_the_right_verdict,
                slow built_in swarm_violations_name_an_assumption,
                fast built_in bundled_runs_have_no_overridden_setting,
            }
            rules {
                fast built_in every_switchable_rule_is_documented,
                fast built_in variant_with_disabled_rule_matches_reconfigured_base,
                slow built_in disabling_a_rule_never_panics,
                fast built_in code_listing_lines_are_executed,
                slow built_in ablations_violate_only_without_their_rule,
                fast built_in rules_without_counterexample_have_a_purpose,
                slow built_in rules_without_counterexample_pass_the_random_check,
            }
            settling {
                fast built_in settling_time_covers_every_duration,
                fast built_in slow_disk_does_not_violate_liveness,
                fast built_in liveness_properties_say_what_is_missing,
            }
            sources {
                fast built_in claimed_numbers_appear_in_lesson_or_experiment,
            }
            stability {
                slow built_in nodes_and_partitions_stay_in_place,
                slow built_in nodes_and_partitions_stay_in_place_during_lessons,
                slow built_in dots_never_cover_message_labels,
                slow built_in movements_end_in_the_true_frame,
                slow built_in tokens_stay_on_their_paths,
                fast built_in tokens_only_approach_their_true_places,
            }
            stale_verdicts {
                fast built_in work_that_becomes_overdue_is_not_met_before,
                slow built_in crash_completes_no_work,
                slow built_in repair_alone_does_not_make_stalled_work_met,
            }
            statistics {
                slow built_in statistics_match_exported_events,
                slow built_in message_size_is_plausible_for_content,
            }
            time_travel {
                slow built_in interactive_session_starts_after_boot_unless_cursor_is_set,
                slow built_in acting_in_the_past_forks_a_branch,
                fast built_in acting_at_the_end_extends_the_branch,
                fast built_in comparison_finds_divergence_point,
                slow built_in run_until_stops_at_first_match,
                fast built_in invalid_predicate_is_rejected,
                slow built_in run_spec_round_trips_with_random_actions,
                fast built_in fingerprint_mismatch_is_reported,
                fast built_in five_actions_make_a_short_link,
            }
            timers {
                slow built_in correct_variants_tolerate_premature_timers,
            }
            transitions {
                fast built_in opening_shows_no_false_frame,
                slow any core_lessons_show_no_false_frame,
            }
            translations {
                fast any labs_and_variants_are_translated,
                fast any properties_rules_and_kinds_are_explained,
                slow any settings_parse_defaults_and_reject_garbage,
                fast any every_declared_command_parses,
                slow built_in states_messages_and_notes_are_described,
            }
        }
    };
}

/// Expands the list in [`tests!`].
#[doc(hidden)]
#[macro_export]
macro_rules! declare_tests {
    ($lab:path, $kind:ident; $($module:ident { $($speed:ident $scope:ident $check:ident,)* })*) => {
        mod conformance {
            $(mod $module {
                $($crate::declare_tests!(@test $kind $scope $speed $module $check $lab);)*
            })*
        }
    };
    (@test user_programs built_in $($rest:tt)*) => {};
    (@test $kind:ident $scope:ident slow $module:ident $check:ident $lab:path) => {
        #[test]
        #[ignore = "slow"]
        fn $check() {
            $crate::$module::$check(&$lab);
        }
    };
    (@test $kind:ident $scope:ident fast $module:ident $check:ident $lab:path) => {
        #[test]
        fn $check() {
            $crate::$module::$check(&$lab);
        }
    };
}
