// Lists the MCP conformance checks that only the suite's example server can pass. Other failures fail the test.

/** Why → scenarios, or single checks as `SCENARIO:CHECK`. */
type Reasons = Readonly<Record<string, readonly string[]>>;

const each = (prefix: string, names: string): readonly string[] => names.split(" ").map((name) => `${prefix}${name}`);

export const notApplicable: Reasons = {
  "it calls a fixture tool, such as test_simple_text": [
    ...each("tools-call-", "simple-text image audio embedded-resource mixed-content error with-logging with-progress"),
    ...["json-schema-2020-12", "http-custom-header-server-validation"],
    ...each("server-stateless:sep-2575-", "server-rejects-undeclared-capability missing-capability-http-400"),
    ...each(
      "server-stateless:sep-2575-",
      "http-server-no-independent-requests-on-stream server-no-log-without-loglevel",
    ),
  ],
  "it calls a fixture tool that makes a task, such as slow_compute": [
    ...each("tasks-", "lifecycle capability-negotiation wire-fields request-state-removal request-headers"),
    ...each("tasks-", "dispatch-and-envelope required-task-error mrtr-input mrtr-composition"),
  ],
  "it calls a fixture that asks the client something, which this server never does": [
    ...["tools-call-sampling", "tools-call-elicitation", "elicitation-sep1034-defaults", "elicitation-sep1330-enums"],
    ...each("input-required-result-", "basic-elicitation basic-sampling basic-list-roots request-state multi-round"),
    ...each("input-required-result-", "multiple-input-requests missing-input-response non-tool-request result-type"),
    ...each("input-required-result-", "tampered-state capability-check ignore-extra-params validate-input"),
  ],
  "the server declares no resources, prompts, completions or logging": [
    ...each("resources-", "list read-text read-binary templates-read subscribe unsubscribe"),
    ...each("prompts-", "list get-simple get-with-args get-embedded-resource get-with-image"),
    ...["sep-2164-resource-not-found", "completion-complete", "logging-set-level"],
    ...each("caching:sep-2549-", "prompts-list-caching-hints resources-list-caching-hints"),
    "caching:sep-2549-resources-templates-list-caching-hints",
  ],
  "the server keeps no session to end, and no stream to resume": ["server-session-lifecycle", "server-sse-polling"],
  "the suite itself skips it": ["tasks-status-notifications"],
};

export const notOnStdio: Reasons = {
  "it is about headers or streams of HTTP": [
    ...["dns-rebinding-protection", "http-header-validation", "server-sse-multiple-streams"],
    "server-stateless:sep-2575-http-server-header-mismatch-400",
  ],
};
