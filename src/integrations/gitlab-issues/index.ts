// Creates and tracks incident follow-ups as GitLab issues. Source: docs.gitlab.com/api/issues.

import type { TrackerSettings } from "../../core/config/tracker.ts";
import { at, type Json, numberAt, textAt } from "../../core/json/json.ts";
import type { Tracker } from "../../core/ports/tracker.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import {
  defineTracker,
  findTicketInList,
  mustRead,
  numberedTicket,
  plainTitle,
  readCreatedTicket,
  toMarkdown,
} from "../system/tracker.ts";

export const gitlabIssues = defineSystem<Tracker, TrackerSettings>({
  ...defineTracker("gitlab-issues", "GitLab Issues", ["gitlab"]),
  open,
});

/** Paths take `iid`, the number within the project, and not `id`. */
const toTicket = (issue: Json) => numberedTicket(numberAt(issue, 0, "iid"), textAt(issue, "web_url"));

function open(api: JsonApi, { project, labels }: TrackerSettings): Tracker {
  const projectPath = `/api/v4/projects/${encodeURIComponent(project)}`;
  const path = `${projectPath}/issues`;
  return {
    searchLags: false,
    async examine() {
      const read = await mustRead(api, projectPath, `project ${project}`);
      if (isRefusal(read)) return read;
      return at(read, "issues_access_level") === "disabled" ? api.message(`issues are turned off in ${project}`) : null;
    },
    async create(draft) {
      const body = { title: plainTitle(draft.title), description: toMarkdown(draft), labels: labels.join(",") };
      return readCreatedTicket(api, await api.send({ method: "POST", path, body }), toTicket);
    },
    find(marker, since) {
      const query = { scope: "all", order_by: "created_at", sort: "asc", created_after: new Date(since).toISOString() };
      return findTicketInList(api, { path, query }, (issue) =>
        textAt(issue, "description").includes(`\n${marker}`) ? toTicket(issue) : null,
      );
    },
    async isClosed({ id }) {
      const read = await mustRead(api, `${path}/${id.slice(1)}`, `issue ${id}`);
      if (isRefusal(read)) return read;
      // Moving an issue closes it, but the work is not done.
      return numberAt(read, 0, "moved_to_id") > 0
        ? api.message(`issue ${id} was moved`)
        : textAt(read, "state") === "closed";
    },
  };
}
