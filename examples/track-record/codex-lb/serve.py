"""Starts codex-lb without the background work that has no part in billing, which makes the search much faster."""
import os

for name in ("telemetry", "usage_refresh", "model_registry", "auth_guardian", "leader_election", "sticky_session_cleanup",
             "quota_planner_scheduler", "automations_scheduler", "rate_limit_reset_credits_refresh"):
    os.environ[f"CODEX_LB_{name.upper()}_ENABLED"] = "false"
os.environ.update(CODEX_LB_EVENT_LOOP_LAG_WARN_THRESHOLD_SECONDS="0", CODEX_LB_DATABASE_MIGRATE_ON_STARTUP="false")

from app import cli, main
from app.core.cache.invalidation import CacheInvalidationPoller
from app.modules.accounts import deletion
from app.modules.api_keys.last_used_coalescer import ApiKeyLastUsedFlushScheduler

# These four timers have no setting.
CacheInvalidationPoller.__init__.__defaults__ = (3600,)
main.RING_HEARTBEAT_INTERVAL_SECONDS = deletion.DELETION_INTERVAL_SECONDS = 3600
ApiKeyLastUsedFlushScheduler.__init__.__kwdefaults__["interval_seconds"] = 3600
cli.main()
