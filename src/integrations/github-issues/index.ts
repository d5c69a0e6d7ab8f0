// Creates and tracks incident follow-ups as GitHub issues. Source: docs.github.com/rest/issues/issues.

import type { TrackerSettings } from "../../core/config/tracker.ts";
import type { Ticket, Tracker } from "../../core/ports/tracker.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import type { Parsed, Zod } from "../system/answer-schema.ts";
import { defineSystem } from "../system/define.ts";
import {
  defineTracker,
  findTicketInList,
  mustParse,
  parseCreated,
  plainTitle,
  readCreatedTicket,
  ticketUrlPattern,
  toMarkdown,
} from "../system/tracker.ts";

export const githubIssues = defineSystem<Tracker, TrackerSettings>({
  ...defineTracker("github-issues", "GitHub Issues", ["github"]),
  headers: { accept: "application/vnd.github+json", "x-github-api-version": "2022-11-28", "user-agent": "countersign" },
  open,
});

const repository = (z: Zod) => z.object({ has_issues: z.boolean() });
const issueLink = (z: Zod) => z.object({ number: z.id(), html_url: z.string().check(z.regex(ticketUrlPattern)) });
const issueState = (z: Zod) => z.object({ state: z.string() });
const issueList = (z: Zod) =>
  z.array(z.extend(issueLink(z), { body: z.nullable(z.string()), pull_request: z.optional(z.unknown()) }));

const toTicket = (issue: Parsed<typeof issueLink>): Ticket => ({ id: `#${issue.number}`, url: issue.html_url });

function open(api: JsonApi, { project, labels }: TrackerSettings): Tracker {
  const path = `/repos/${project}/issues`;
  return {
    searchLags: false,
    async examine() {
      const read = await mustParse(api, repository, `/repos/${project}`, `repository ${project}`);
      if (isRefusal(read)) return read;
      return read.has_issues ? null : api.message(`issues are turned off in ${project}`);
    },
    async create(draft) {
      const body = { title: plainTitle(draft.title), body: toMarkdown(draft), labels };
      const answer = await api.send({ method: "POST", path, body });
      return readCreatedTicket(api, answer, (created) => parseCreated(issueLink, created, toTicket));
    },
    find(marker, since) {
      const query = { state: "all", sort: "created", direction: "asc", since: new Date(since).toISOString() };
      // The list has pull requests too.
      return findTicketInList(api, { schema: issueList, path, query }, (issue) =>
        issue.pull_request === undefined && issue.body?.includes(`\n${marker}`) ? toTicket(issue) : null,
      );
    },
    async isClosed({ id }) {
      const read = await mustParse(api, issueState, `${path}/${id.slice(1)}`, `issue ${id}`);
      return isRefusal(read) ? read : read.state === "closed";
    },
  };
}
