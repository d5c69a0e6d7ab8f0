// Opens an issue tracker client on its fake server.

import { fakeGithubIssues as onGitHub } from "../../demo/fakes/github-issues/fake.ts";
import { fakeGitlabIssues as onGitLab } from "../../demo/fakes/gitlab-issues/fake.ts";
import { fakeJira as onJira } from "../../demo/fakes/jira/fake.ts";
import type { TrackerSettings } from "../../src/core/config/tracker.ts";
import { githubIssues } from "../../src/integrations/github-issues/index.ts";
import { gitlabIssues } from "../../src/integrations/gitlab-issues/index.ts";
import { jira } from "../../src/integrations/jira/index.ts";
import { portOf, serveFake } from "./serve-fake.ts";
import type { Teardown } from "./test-env.ts";

export async function trackerOn(t: Teardown, kind: TrackerSettings["kind"], more: Partial<TrackerSettings> = {}) {
  const [system, fakeSystem] =
    kind === "github"
      ? [githubIssues, onGitHub()]
      : kind === "gitlab"
        ? [gitlabIssues, onGitLab()]
        : [jira, onJira(kind)];
  const api = await serveFake(t, fakeSystem);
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
