// Defines `incidents.tracker`: the issue tracker in which follow-ups become tickets.

import { auth, checkAuth } from "../../core/config/auth.ts";
import * as s from "../../core/config/settings.ts";
import { trackerKinds } from "../../core/config/tracker.ts";
import { at, type Json, type JsonObject, textAt } from "../../core/json/json.ts";

const address = s.kind<string>({ type: "string", pattern: "^https?://[^ @?#]{1,300}$" });

export const tracker = s.object(
  "The issue tracker in which follow-ups become tickets.",
  ["kind", "url", "project"],
  {
    kind: s.choice(trackerKinds)("Which tracker it is."),
    url: address("Its address; for GitHub, the address of the API.", { examples: ["https://api.github.com"] }),
    project: s.text("GitHub's OWNER/REPOSITORY, GitLab's project path or id, or Jira's project key.", {
      examples: ["acme/shop"],
    }),
    tokenEnv: s.variable("The environment variable with its token; for Jira Cloud, EMAIL:TOKEN."),
    auth,
    labels: s.names("Labels of each ticket.", { default: [] }),
    issueType: s.text("Jira only: the name or id of the issue type. Default: Task."),
    fields: s.kind<JsonObject>({ type: "object", additionalProperties: true })(
      "Jira only: values of required fields, as Jira's API takes them.",
    ),
    page: address("Jira only: where links to tickets start, if not with `url`.", {
      examples: ["https://acme.atlassian.net"],
    }),
    caFile: s.file("A file of certificates (PEM) to trust for it instead of the usual ones."),
    allowPrivateNetwork: s.flag("Allow an address in a private network.", { default: false }),
  },
  { check: trackerProblems },
);

function trackerProblems(written: Json): readonly s.Problem[] {
  const [kind, project] = [textAt(written, "kind"), textAt(written, "project")];
  const isJira = kind.startsWith("jira");
  const projectPattern = isJira ? /^[A-Z][A-Z0-9_]*$/ : kind === "github" ? /^[\w-]+\/\.?\w[\w.-]*$/ : /^\w[\w./-]*$/;
  const isUnsafe = textAt(written, "url").startsWith("http:") && at(written, "allowPrivateNetwork") !== true;
  return [
    ...checkAuth(written),
    ...(projectPattern.test(project)
      ? []
      : [{ path: ["project"], message: `Write it like ${isJira ? "OPS" : "acme/shop"}.`, actual: project }]),
    ...(isUnsafe
      ? [{ path: ["url"], message: "Write https, or set allowPrivateNetwork: http is for private networks only." }]
      : []),
    ...["issueType", "fields", "page"]
      .filter((key) => !isJira && at(written, key) !== undefined)
      .map((key) => ({ path: [key], message: "Only Jira has this setting. Leave it out." })),
  ];
}
