// Creates and tracks incident follow-ups as GitHub issues. Source: docs.github.com/rest/issues/issues.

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

export const githubIssues = defineSystem<Tracker, TrackerSettings>({
  ...defineTracker("github-issues", "GitHub Issues", ["github"]),
  headers: { accept: "application/vnd.github+json", "x-github-api-version": "2022-11-28", "user-agent": "countersign" },
  open,
});

const toTicket = (issue: Json) => numberedTicket(numberAt(issue, 0, "number"), textAt(issue, "html_url"));

function open(api: JsonApi, { project, labels }: TrackerSettings): Tracker {
  const path = `/repos/${project}/issues`;
  return {
    searchLags: false,
    async examine() {
      const read = await mustRead(api, `/repos/${project}`, `repository ${project}`);
      if (isRefusal(read)) return read;
      return at(read, "has_issues") === false ? api.message(`issues are turned off in ${project}`) : null;
    },
    async create(draft) {
      const body = { title: plainTitle(draft.title), body: toMarkdown(draft), labels };
      return readCreatedTicket(api, await api.send({ method: "POST", path, body }), toTicket);
    },
    find(marker, since) {
      const query = { state: "all", sort: "created", direction: "asc", since: new Date(since).toISOString() };
      // The list has pull requests too.
      return findTicketInList(api, { path, query }, (issue) =>
        at(issue, "pull_request") === undefined && textAt(issue, "body").includes(`\n${marker}`)
          ? toTicket(issue)
          : null,
      );
    },
    async isClosed({ id }) {
      const read = await mustRead(api, `${path}/${id.slice(1)}`, `issue ${id}`);
      return isRefusal(read) ? read : textAt(read, "state") === "closed";
    },
  };
}
