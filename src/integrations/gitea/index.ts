// Defines Gitea and Forgejo as a Git host.

import { defineSystem } from "../system/define.ts";
import { type GitServer, openServer } from "../system/git/repository.ts";
import { type HostSettings, hostSettings } from "../system/git/settings.ts";
import { giteaHost } from "./host.ts";

export const gitea = defineSystem<GitServer, HostSettings>({
  name: "gitea",
  title: "Gitea",
  settings: hostSettings,
  open: (api, settings) => openServer(giteaHost, settings, api),
  examine: (server) => server.examine(),
  repositories: (server) => server.repositories,
});
