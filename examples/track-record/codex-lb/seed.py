"""What an operator sets in the dashboard: a model source, and two API keys, of which one has a limit."""
import asyncio
from unittest.mock import patch
from app.db.session import SessionLocal, close_db, init_db
from app.modules.api_keys import service as keys
from app.modules.api_keys.repository import ApiKeysRepository
from app.modules.model_sources.repository import ModelSourcesRepository
from app.modules.model_sources.schemas import ModelSourceCreateRequest
from app.modules.model_sources.service import ModelSourcesService
from app.modules.settings.repository import SettingsRepository


async def main():
    await init_db()
    async with SessionLocal() as db:
        (await SettingsRepository(db).get_or_create()).api_key_auth_enabled = True
        await db.commit()
        source = ModelSourceCreateRequest(name="openai", base_url="https://api.openai.com/v1", models=[{"model": "mini"}])
        await ModelSourcesService(ModelSourcesRepository(db)).create_source(source)
        for name, limits in {"limited": [keys.LimitRuleInput("total_tokens", "monthly", 100_000)], "open": []}.items():
            with patch.object(keys, "_generate_plain_key", return_value=f"sk-clb-{name}"):
                await keys.ApiKeysService(ApiKeysRepository(db)).create_key(keys.ApiKeyCreateData(name, None, limits=limits))
    await close_db()


asyncio.run(main())
