// Defines GitHub as a Git host, on which the bot acts as an App or with a token.

import * as s from "../../core/config/settings.ts";
import { defineSystem } from "../system/define.ts";
import type { Connection } from "../system/git/calls.ts";
import { type GitServer, openServer } from "../system/git/repository.ts";
import { repositories } from "../system/git/settings.ts";
import { appCredential, appSetting, checkApp, githubHeaders } from "../system/github-app.ts";
import { githubHost } from "./host.ts";

const settings = s.object(
  "Its own settings.",
  ["repositories"],
  { repositories, app: appSetting },
  { check: checkApp },
);

/** The token gets only these permissions. GitHub issues no token if the App lacks one of them. */
const permissions = { contents: "write", pull_requests: "write", checks: "read", statuses: "read" };

const withConditionalPolls = ({ polling, ...connection }: Connection): Connection =>
  polling === undefined ? connection : { ...connection, polling: { ...polling, isConditional: true } };

export const githubRepositories = defineSystem<GitServer, s.ValueOf<typeof settings>>({
  name: "github-repositories",
  title: "GitHub repositories",
  settings,
  headers: githubHeaders,
  open(api, config, readSecret) {
    const { app } = config;
    const credential =
      app && appCredential(api, { ...app, permissions, pem: readSecret?.(app.privateKeyEnv) ?? "" }, Date.now);
    return openServer(
      (connection) => githubHost(withConditionalPolls(connection), app === undefined ? "token" : "app"),
      config,
      api,
      credential,
    );
  },
  examine: (server) => server.examine(),
  repositories: (server) => server.repositories,
});
