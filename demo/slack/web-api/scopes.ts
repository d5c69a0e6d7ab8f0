// The default bot scopes of the local Slack's app: all that our methods and events need.

/** Without `chat:write.public`: posting needs membership, so that `not_in_channel` is met in tests. */
export const allScopes: readonly string[] = [
  "app_mentions:read",
  "bookmarks:read",
  "bookmarks:write",
  "canvases:read",
  "canvases:write",
  "channels:history",
  "channels:join",
  "channels:manage",
  "channels:read",
  "chat:write",
  "commands",
  "files:read",
  "files:write",
  "groups:history",
  "groups:read",
  "groups:write",
  "im:history",
  "im:read",
  "im:write",
  "mpim:history",
  "mpim:read",
  "mpim:write",
  "pins:read",
  "pins:write",
  "reactions:read",
  "reactions:write",
  "team:read",
  "usergroups:read",
  "users:read",
  "users:read.email",
];

/** For `setApp`: an app that was installed without the scopes for incidents. */
export const scopesWithoutIncidents: readonly string[] = allScopes.filter(
  (scope) => !/^(?:bookmarks:|canvases:|pins:|reactions:|channels:manage|groups:write)/.test(scope),
);
