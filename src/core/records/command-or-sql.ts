// Recognizes the changes that run a text and have an output, where others write something and verify it.

import type { Change } from "./plan.ts";
import { isPodCommand } from "./pod-command.ts";
import { findSql } from "./sql.ts";

export const isCommandOrSql = (change: Change): boolean => isPodCommand(change) || findSql([change]) !== null;
