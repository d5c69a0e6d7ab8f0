// Opens an issue tracker client on its fake server.

import type { TrackerSettings } from "../../src/core/config/tracker.ts";
import { githubIssues } from "../../src/integrations/github-issues/index.ts";
import { standIn as onGitHub } from "../../src/integrations/github-issues/stand-in.ts";
import { gitlabIssues } from "../../src/integrations/gitlab-issues/index.ts";
import { standIn as onGitLab } from "../../src/integrations/gitlab-issues/stand-in.ts";
import { jira } from "../../src/integrations/jira/index.ts";
import { standIn as onJira } from "../../src/integrations/jira/stand-in.ts";
import { portOf, serveStandIn } from "./stood-in.ts";
import type { Ending } from "./town.ts";

export async function trackerOn(t: Ending, kind: TrackerSettings["kind"], more: Partial<TrackerSettings> = {}) {
  const [system, standIn] =
    kind === "github"
      ? [githubIssues, onGitHub()]
      : kind === "gitlab"
        ? [gitlabIssues, onGitLab()]
        : [jira, onJira(kind)];
  const api = await serveStandIn(t, standIn);
  const closeAll = () => {
    for (const one of api.tickets) one.isClosed = true;
  };
  return {
    api,
    closeAll,
    title: system.title,
    tracker: portOf(t, system, api, { settings: { ...api.settings, ...more } }),
  };
}
