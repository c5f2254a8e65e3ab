"""The labels of fields and settings, which forms, previews and the history share."""
