// Defines the GitHub integration, which grants temporary membership of teams.

import { accessTargets } from "../system/access-target.ts";
import { defineSystem } from "../system/define.ts";
import { gitHubTarget } from "./target.ts";

export const github = defineSystem({
  name: "github",
  title: "GitHub",
  configured: accessTargets("github", ({ name, api: url, organization, claim, roles }) => ({
    url,
    settings: { name, organization, claim, teams: [...roles.values()] },
  })),
  headers: {
    accept: "application/vnd.github+json",
    "content-type": "application/json",
    "x-github-api-version": "2022-11-28",
    "user-agent": "countersign",
  },
  open: gitHubTarget,
  examine: (target) => target.examine(),
  members: (target) => target,
});
