"""The operations that change the configuration. Each makes a `ConfigChange`, which `writes` carries out."""
