"""The Chinese texts of the console. Each module has `WORDS`: English text → Chinese text.

The Chinese templates of reasons are in `trunkline.reasons.texts`.
"""
