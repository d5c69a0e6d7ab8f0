// Creates and tracks incident follow-ups as GitLab issues. Source: docs.gitlab.com/api/issues.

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

export const gitlabIssues = defineSystem<Tracker, TrackerSettings>({
  ...defineTracker("gitlab-issues", "GitLab Issues", ["gitlab"]),
  open,
});

const projectSettings = (z: Zod) => z.object({ issues_access_level: z.string() });
const issueLink = (z: Zod) => z.object({ iid: z.id(), web_url: z.string().check(z.regex(ticketUrlPattern)) });
const issueState = (z: Zod) => z.object({ state: z.string(), moved_to_id: z.nullable(z.id()) });
const issueList = (z: Zod) => z.array(z.extend(issueLink(z), { description: z.nullable(z.string()) }));

/** Paths take `iid`, the number within the project, and not `id`. */
const toTicket = (issue: Parsed<typeof issueLink>): Ticket => ({ id: `#${issue.iid}`, url: issue.web_url });

function open(api: JsonApi, { project, labels }: TrackerSettings): Tracker {
  const projectPath = `/api/v4/projects/${encodeURIComponent(project)}`;
  const path = `${projectPath}/issues`;
  return {
    searchLags: false,
    async examine() {
      const read = await mustParse(api, projectSettings, projectPath, `project ${project}`);
      if (isRefusal(read)) return read;
      return read.issues_access_level === "disabled" ? api.message(`issues are turned off in ${project}`) : null;
    },
    async create(draft) {
      const body = { title: plainTitle(draft.title), description: toMarkdown(draft), labels: labels.join(",") };
      const answer = await api.send({ method: "POST", path, body });
      return readCreatedTicket(api, answer, (created) => parseCreated(issueLink, created, toTicket));
    },
    find(marker, since) {
      const query = { scope: "all", order_by: "created_at", sort: "asc", created_after: new Date(since).toISOString() };
      return findTicketInList(api, { schema: issueList, path, query }, (issue) =>
        issue.description?.includes(`\n${marker}`) ? toTicket(issue) : null,
      );
    },
    async isClosed({ id }) {
      const read = await mustParse(api, issueState, `${path}/${id.slice(1)}`, `issue ${id}`);
      if (isRefusal(read)) return read;
      // Moving an issue closes it, but the work is not done.
      return read.moved_to_id !== null ? api.message(`issue ${id} was moved`) : read.state === "closed";
    },
  };
}
