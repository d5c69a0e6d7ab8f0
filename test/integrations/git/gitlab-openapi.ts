// Checks the client and the fake of GitLab against GitLab's OpenAPI description. No package has it, so no tier runs this.
// TEST_GITLAB_OPENAPI=doc/api/openapi/openapi_v2.yaml node --test test/integrations/git/gitlab-openapi.ts
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { fakeGitlabRepositories } from "../../../demo/fakes/gitlab-repositories/fake.ts";
import type { Json } from "../../../src/core/json/json.ts";
import { gitlabRepositories } from "../../../src/integrations/gitlab-repositories/index.ts";
import { describedContract } from "./described.ts";
import { contractRepository } from "./fakes.ts";

const file = process.env.TEST_GITLAB_OPENAPI;
assert.ok(file, "Name doc/api/openapi/openapi_v2.yaml of GitLab's repository in TEST_GITLAB_OPENAPI.");
const description = parse(readFileSync(file, "utf8"), { uniqueKeys: false }) as Json;
const known = [
  // A field without a declared type is described as a string.
  /(_project_id|merge_trains_enabled|access_level) is no string/,
  // Version 2 of OpenAPI can't describe null.
  /(_commit_sha|group_access) is null/,
  // Only the actions `chmod` and `move` need these.
  /actions\.(execute_filemode|previous_path) is missing/,
  /^POST .*\/commits: status 201 is unknown/,
  /(\{sha\}|\{file_path\}|\/commits): the answer is not described/,
];
await describedContract(gitlabRepositories, fakeGitlabRepositories(contractRepository()), description, known);
