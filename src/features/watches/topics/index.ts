// Lists the topics that a watch can have.
import type { OpenTopic } from "../topic.ts";
import { alertsTopic } from "./alerts/index.ts";
import { jobsTopic } from "./jobs/index.ts";
import { openOutsideChanges } from "./outside-changes/index.ts";
import { problems } from "./problems/index.ts";
import { openReleases } from "./releases/index.ts";

export const topics: readonly OpenTopic[] = [problems, openReleases, jobsTopic, alertsTopic, openOutsideChanges];
