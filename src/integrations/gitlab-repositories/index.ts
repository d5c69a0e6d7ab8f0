// Defines GitLab as a Git host.

import { defineSystem } from "../system/define.ts";
import { type GitServer, openServer } from "../system/git/repository.ts";
import { type HostSettings, hostSettings } from "../system/git/settings.ts";
import { gitlabHost } from "./host.ts";

export const gitlabRepositories = defineSystem<GitServer, HostSettings>({
  name: "gitlab-repositories",
  title: "GitLab repositories",
  settings: hostSettings,
  open: (api, settings) => openServer(gitlabHost, settings, api),
  examine: (server) => server.examine(),
  repositories: (server) => server.repositories,
});
