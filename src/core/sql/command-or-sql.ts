// Recognizes the changes that run a text and have an output, where others write something and verify it.

import type { Change } from "../records/plan.ts";
import { isPodCommand } from "../records/pod-command.ts";
import { findSql } from "../records/sql.ts";

export const isCommandOrSql = (change: Change): boolean => isPodCommand(change) || findSql([change]) !== null;
